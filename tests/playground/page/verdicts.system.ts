/** The page shows no pass for a run that fails, or that tests nothing. */
import { assert, assertEquals } from "@std/assert";
import { deposed } from "../../../playground/lessons/deposed.ts";
import { gossip } from "../../../playground/lessons/gossip.ts";
import { leak } from "../../../playground/lessons/leak.ts";
import { lostRpc } from "../../../playground/lessons/lost_rpc.ts";
import { exampleOf } from "../../../playground/views/examples.ts";
import { inPage } from "../in_page.ts";
import type { Playground } from "../playground.ts";

const START_PAGE = { hash: "" };
const WRONG_ECHO = `export function setUp(node) {
  let replies = 0;
  node.on("echo", ({ body }) => ({ echo: ++replies > 3 ? "?" : body.echo }));
}`;

/** Waits for the result in the Overview. */
async function expectResult(
  playground: Playground,
  kind: string,
  text: string,
) {
  await playground.tab("Overview").click();
  await playground.page.locator(`.result.${kind} > p`).getByText(text)
    .waitFor();
}

function expectNotice({ page }: Playground, tone: string, text: string) {
  return page.locator(`.story.${tone}`).getByText(text).first().waitFor();
}

/** Puts code into the editor, unless it is to stay, and presses a button. */
async function press(
  playground: Playground,
  button: "Run" | "Test",
  code?: string,
) {
  await playground.tab("Code").click();
  await playground.page.locator(".cm-content").waitFor();
  if (code !== undefined) await playground.fill(code);
  await playground.button(button).click();
}

async function playToEnd(playground: Playground) {
  await playground.page.getByLabel("Speed").selectOption("Infinity");
  await playground.button("Play").last().click();
  await playground.page.locator(".story").getByText("Finished").waitFor();
}

inPage(
  "verdict: the start page's leak stays after a change, after Undo, and in an extended run",
  async (playground) => {
    for (const atMs of [35_000, 305_000]) {
      await playground.goTo(atMs);
      await playground.change("n1", "Crash");
      await expectResult(playground, "broken", "n0 leaks");
      await playground.button("Undo the last").click();
      await playground.changes().waitFor({ state: "detached" });
      await expectResult(playground, "broken", "n0 leaks");
    }
  },
  START_PAGE,
);

inPage(
  "verdict: the start page's leak grows until the run ends with it",
  async (playground) => {
    await playToEnd(playground);
    await expectNotice(playground, "bad", "Finished. n0 leaks");
    await expectResult(playground, "broken", "n0 leaks");
    await playground.page.locator(".clock").getByText("316.00 s").waitFor();
    await playground.page.locator(".chart").getByText(/^21\d\d\sat\sn0/)
      .waitFor();
    await playground.button("lesson 2").click();
    await playground.page.getByRole("heading", { name: leak.title }).waitFor();
  },
  START_PAGE,
);

inPage(
  "verdict: Test finds the leak of lesson 2, none with a short timeout, and then that of n1",
  async (playground) => {
    const source = leak.run.source!;
    await playground.button("lesson 2").click();
    await playground.button("Close").click();
    await press(playground, "Test");
    await expectNotice(playground, "bad", "Finished. n0 leaks");
    await press(playground, "Test", source.replace("3_600_000", "2000"));
    await expectNotice(playground, "good", "Finished: all checks passed.");
    await press(playground, "Test", source.replace('=== "n0"', '=== "n1"'));
    await expectNotice(playground, "bad", "Finished. n1 leaks");
  },
  START_PAGE,
);

inPage(
  "verdict: in lesson 2, it follows the user's code",
  async (playground) => {
    const source = leak.run.source!;
    await playground.openLesson(leak.title);
    await press(playground, "Run", source.replace("3_600_000", "2000"));
    await playground.page.locator(".state").getByText("running", {
      exact: true,
    }).waitFor();
    await playground.goTo(290_000); // quicker than playing, on a busy machine
    await playToEnd(playground);
    await expectResult(playground, "holds", "All checks passed.");
    await press(playground, "Run", source.replace('=== "n0"', '=== "n1"'));
    await expectResult(playground, "broken", "n1 leaks");
  },
);

inPage(
  "verdict: Test finds a wrong echo after a reload of the start page",
  async (playground) => {
    await playground.page.waitForURL(/#\d/);
    await playground.page.reload();
    await playground.ready();
    await press(playground, "Test", WRONG_ECHO);
    await expectNotice(playground, "bad", "Wrong echo");
  },
  START_PAGE,
);

inPage(
  "verdict: lesson 1 has no requests and so no pass, but Test finds a wrong echo after it",
  async (playground) => {
    await playground.openLesson(lostRpc.title);
    await playground.button("Close").click();
    await playToEnd(playground);
    await expectNotice(
      playground,
      "plain",
      "No verdict: no client has sent requests",
    );
    await expectResult(playground, "warning", "No verdict");
    await press(playground, "Test", WRONG_ECHO);
    await expectNotice(playground, "bad", "Wrong echo");
  },
);

inPage(
  "verdict: Test keeps a drop, also after an edit or an error, and says if the code has no such message",
  async (playground) => {
    const { page } = playground;
    const source = exampleOf("broadcast");
    await playground.openEditor("broadcast");
    await press(playground, "Test");
    await expectNotice(playground, "good", "Finished: all checks passed.");
    await playground.goTo(5000);
    await playground.tab("Messages").click();
    const tell = page.locator(".messages tbody tr")
      .filter({ hasText: /tell(?!_ok)/ }).first();
    const sentMs = parseFloat(await tell.locator(".number").innerText());
    await playground.goTo(Math.floor(sentMs) + 1);
    await tell.filter({ hasText: "on its way" }).getByRole("button").click();
    await playground.button("Drop").click();
    await playground.done(1);

    await press(playground, "Test");
    await expectNotice(playground, "bad", "Lost values");
    await press(playground, "Test", `${source}}`);
    await expectNotice(playground, "bad", "Line ");
    const noise =
      '  node.every(70, () => node.send("n0", { type: "noise" }));\n  node.on("noise", () => {});\n';
    await press(
      playground,
      "Test",
      source.replace('  node.on("topology"', `${noise}$&`),
    );
    await expectNotice(playground, "bad", "Lost values");
    await press(playground, "Test", source.replaceAll('"tell"', '"news"'));
    await expectNotice(
      playground,
      "good",
      "but without your change “drop tell",
    );
    await playground.goTo(1000);
    await page.waitForURL(/@1000\.\./);
    await page.reload();
    await expectResult(playground, "holds", "but without your change");
    await press(playground, "Test", source);
    await expectNotice(playground, "bad", "Lost values");
  },
);

/** Opens a lesson, guesses, and moves a node into a group of its own. */
async function cutOffIn(playground: Playground, title: string, node: string) {
  await playground.openLesson(title);
  await playground.page.locator(".guess button").first().click();
  await playground.goTo(1000);
  await playground.change(node, "Cut off");
}

async function assertNotDone(playground: Playground, atMs: number) {
  await playground.goTo(atMs);
  // The table of messages comes with the data from which a task is judged.
  await playground.tab("Messages").click();
  await playground.page.locator(".messages tbody tr").first().waitFor();
  assertEquals(await playground.page.locator(".answer").count(), 0);
  assert(
    await playground.page.locator(".task").getByText("Find out:").isVisible(),
  );
}

inPage("task: lesson 8 isn't done by cutting off n3", async (playground) => {
  await cutOffIn(playground, gossip.title, "n3");
  await playground.goTo(6000);
  await playground.change("n3", "Reconnect all");
  await assertNotDone(playground, 9000);
});

inPage(
  "task: lesson 12 isn't done by cutting off a follower",
  async (playground) => {
    await cutOffIn(playground, deposed.title, "n3");
    await playground.button("ask it for key 0").click();
    await playground.done(2);
    await assertNotDone(playground, 5000);
  },
);

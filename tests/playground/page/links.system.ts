/** Links to runs, and the runs that the form sets up. */
import { assert, assertEquals } from "@std/assert";
import { encodeLink, type LinkedRun } from "../../../lib/testing/sim/link.ts";
import { LESSONS } from "../../../playground/lessons/mod.ts";
import { createRun, WORKLOADS } from "../../../playground/runs.ts";
import { SimulatedSession } from "../../../playground/worker/session.ts";
import { outcome } from "../../support/outcome.ts";
import { root } from "../../support/root.ts";
import { browser, file, inPage } from "../in_page.ts";
import { assertSameHash, openPlayground } from "../playground.ts";

inPage(
  "where nothing can be copied, the link is shown as it is now",
  async (playground) => {
    const { page } = playground;
    await page.evaluate(
      "navigator.clipboard.writeText = () => Promise.reject(new Error('no'))",
    );
    await playground.goTo(1500);
    await playground.button("Share").click();
    const link = page.getByLabel("Link to this run");
    assertEquals(await link.inputValue(), page.url());
    assert(page.url().endsWith("@1500..0.1"));
    await playground.change("n1", "Crash");
    await playground.done(1);
    await page.evaluate("new Promise(requestAnimationFrame)");
    assertEquals(await link.inputValue(), page.url());
  },
);

inPage(
  "a link keeps a lesson closed, and the clients in the diagram",
  async (playground) => {
    const { page } = playground;
    await playground.openLesson("The old leader");
    const clients = page.getByLabel("with clients");
    await playground.tab("Diagram").click();
    assertEquals(await clients.isChecked(), false);
    const open = async (isClosed: boolean) => {
      await playground.goTo(900);
      await playground.button("Share").click();
      await page.waitForURL(({ hash }) =>
        hash.endsWith(`@900..0.1..2${isClosed ? "..3" : ""}`)
      );
      const { hash } = new URL(page.url());
      const other = await openPlayground(browser!, file, { hash });
      const lesson = other.page.locator(".lesson");
      assertEquals(await lesson.count(), isClosed ? 0 : 1);
      const ticked = other.page.getByLabel("with clients");
      assertEquals(await ticked.isChecked(), isClosed);
      await other.close();
    };
    await open(false);
    await clients.check();
    await page.locator(".lesson").getByRole("button", { name: "Close" })
      .click();
    await open(true);
  },
);

inPage(
  "a link keeps the speed and the tab; links without them still open",
  async (playground) => {
    const { page } = playground;
    const speedAt = async (hash: string, shown = "Overview") => {
      const other = await openPlayground(browser!, file, { hash });
      const speed = await other.page.getByLabel("Speed").inputValue();
      const time = await other.page.locator(".clock strong").innerText();
      const tab = other.page.getByRole("tab", { selected: true });
      assertEquals(await tab.innerText(), shown);
      assertEquals(await other.run(), await playground.run());
      await other.close();
      return [speed, time];
    };
    await playground.goTo(1500);
    for (const [speed, end] of [["0.02", "0.02"], ["Infinity", "0"]] as const) {
      await page.getByLabel("Speed").selectOption(speed);
      await page.waitForURL((url) => url.hash.endsWith(`@1500..${end}`));
      assertEquals(await speedAt(new URL(page.url()).hash), [speed, "1500 ms"]);
    }
    await playground.tab("Raft logs").click();
    await playground.button("Share").click();
    await page.waitForURL((url) => url.hash.endsWith("@1500..0..3"));
    const { hash } = new URL(page.url());
    assertEquals(await speedAt(hash, "Raft logs"), ["Infinity", "1500 ms"]);
    const old = new URL(page.url()).hash.replace(/\.\.0\.\.3$/, "");
    assert(old.endsWith("@1500"));
    assertEquals(await speedAt(old), ["0.25", "1500 ms"]);
  },
);

inPage(
  "a link shows the exact step among several at the same time",
  async () => {
    // At this time, three nodes get a request, each in a step of its own.
    const run = createRun("echo", {
      nodes: 3,
      operations: 0,
      durationMs: 30_000,
      meanMs: 250,
    });
    const { step } = await new SimulatedSession(() => {}).load(run, {
      atMs: 30_125,
    }, undefined);
    const view = `@30125.001..0.25..0..0..${step + 1}`;
    const open = async (hash: string, step: number) => {
      const other = await openPlayground(browser!, file, { hash });
      await other.page.locator(".clock").getByText(`step ${step}`).waitFor();
      return other;
    };
    const first = await open(`#${await encodeLink(run)}${view}`, step + 1);
    await first.button("One step").click();
    await first.page.locator(".clock").getByText(`step ${step + 2}`).waitFor();
    await first.button("Share").click();
    await first.page.waitForURL((url) => url.hash.endsWith(`..${step + 2}`));
    const second = await open(new URL(first.page.url()).hash, step + 2);
    const said = await first.page.locator(".step").innerText();
    assert(said.includes("n1 gets echo"), said);
    await second.page.locator(".step").getByText(said).waitFor();
    await first.close();
    await second.close();
  },
);

inPage(
  "while a run plays, its address has the current time, so that a reload continues there",
  async (playground) => {
    const { page } = playground;
    const timeIn = ({ hash }: URL) => parseFloat(hash.split("@")[1]!);
    await page.waitForURL(/@/);
    await playground.button("Play").click();
    let atMs = 0;
    // The first change may have been due before Play.
    for (let i = 0; i < 2; i++) {
      await page.waitForURL((url) => timeIn(url) > atMs);
      atMs = timeIn(new URL(page.url()));
    }
    await playground.button("Pause").waitFor();
    await page.reload();
    await playground.ready();
    const shown = await page.locator(".clock strong").innerText();
    assert(parseInt(shown) >= Math.floor(atMs), `${shown}, not ${atMs} ms`);
    await playground.button("Pause").waitFor();
  },
);

for (
  const [name, more] of Object.entries({
    "as lines": {},
    "as bytes": { bytes: {} },
  })
) {
  Deno.test({
    name: `a link of deno task sim opens in the page: messages ${name}`,
    ignore: browser === undefined,
    sanitizeOps: false,
    sanitizeResources: false,
    fn: async () => {
      const run: LinkedRun = {
        workload: "broadcast",
        leavesOut: true,
        options: {
          seed: 3,
          nodes: 4,
          operations: 30,
          durationMs: 3000,
          faults: ["crash", "loss"],
          ...more,
        },
      };
      const playground = await openPlayground(browser!, file, {
        hash: `#${await encodeLink(run)}`,
      });
      assertEquals(await playground.run(), run);
      await assertSameHash(playground, run);
      await playground.close();
    },
  });
}

inPage(
  "`deno task sim --replay` prints the hash of the page's link",
  async (playground) => {
    await playground.goTo(1200);
    await playground.change("n1", "Crash");
    await playground.done(1);
    const hash = await playground.hash();
    const { stdout } = await outcome([
      Deno.execPath(),
      "run",
      "--allow-env",
      "--allow-read",
      "--allow-write",
      "lib/commands/sim/cli.ts",
      "--replay",
      playground.page.url(),
    ], { cwd: root });
    assert(stdout.includes(`hash ${hash}`), stdout);
  },
);

inPage(
  "the form for a new run closes like a menu: by a click beside it",
  async (playground) => {
    const { page } = playground;
    const form = page.getByRole("heading", { name: "New run" });
    await playground.openEditor();
    await playground.button("New run").click();
    await page.getByLabel("Seed").click();
    await page.getByLabel("stray").check();
    await page.getByText("stray: a reply arrives again").waitFor();
    await form.waitFor();
    await page.locator(".cm-content").click();
    await form.waitFor({ state: "detached" });
    await page.keyboard.type("// more");
    await page.locator(".cm-content").getByText("// more").waitFor();
  },
);

inPage(
  "another run: every workload, nodes, seed, latency, random faults",
  async (playground) => {
    const { page } = playground;
    await playground.button("New run").click();
    const requests = page.getByLabel("Workload");
    const workloads = await requests.locator("option").evaluateAll((options) =>
      options.map((option) => (option as unknown as { value: string }).value)
    );
    assertEquals(workloads, WORKLOADS);
    for (const workload of workloads) {
      if (!await requests.isVisible()) {
        await playground.button("New run").click();
      }
      await requests.selectOption(workload);
      const fields = {
        Nodes: "3",
        Seed: "7",
        Clients: "2",
        "Number of requests": "20",
        "Seconds of requests": "3",
        "Mean latency, ms": "20",
      };
      for (const [label, value] of Object.entries(fields)) {
        const field = page.getByLabel(label, { exact: true });
        if (await field.inputValue() !== value) {
          await playground.enter(label, value);
        }
      }
      await page.getByLabel("loss").check();
      await playground.button("Start").click();
      await playground.button("Start").waitFor({ state: "detached" });
      await playground.pause();
      let run = await playground.run();
      while (run.workload !== workload || run.options.seed !== 7) { // until the address contains it
        await page.evaluate("new Promise(requestAnimationFrame)");
        run = await playground.run();
      }
      assertEquals(run.options.faults, ["loss"]);
      await assertSameHash(playground, run);
    }
  },
);

inPage(
  "a reload shows the same lesson, answer, file and tab, also if the browser has forgotten the state of its history",
  async (playground) => {
    const { page } = playground;
    const answer = page.locator(".guess [aria-pressed=true]");
    await playground.openLesson(LESSONS[3]!.title);
    await page.locator(".guess button").nth(1).click();
    await playground.tab("Messages").click();
    await page.getByLabel("Filter").waitFor();
    await page.evaluate("history.replaceState(null, '')");
    await page.reload();
    await answer.waitFor();
    await page.getByLabel("Filter").waitFor();
    // Another address in the same tab has nothing to do with it.
    const link = await encodeLink(LESSONS[4]!.run);
    await page.evaluate(`location.hash = "${link}"`);
    await page.getByRole("heading", { name: LESSONS[4]!.title }).waitFor();
    assertEquals(await answer.count(), 0);
    assertEquals(await page.getByLabel("Filter").count(), 0);
  },
);

inPage("a link to 0 ms stays paused at its step", async (playground) => {
  const { page } = playground;
  await playground.button("To the start").click();
  await page.waitForURL(/@0\.\./);
  const link = page.url();
  await page.goto("about:blank");
  await page.goto(link);
  await playground.ready();
  // The worker gives the hash after any search for a violation, which ends with playing.
  await playground.hash();
  assertEquals(await playground.button("Pause").count(), 0);
  assertEquals(await playground.event(), 0);
}, {
  hash: `#${await encodeLink(createRun("echo"))}@800..1`,
  reducedMotion: "no-preference",
});

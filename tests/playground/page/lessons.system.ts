/** Each lesson can be done with the controls in its text, in a window of 1280 × 800. */
import { assert, assertEquals } from "@std/assert";
import { leak } from "../../../playground/lessons/leak.ts";
import { LESSONS } from "../../../playground/lessons/mod.ts";
import { inPage } from "../in_page.ts";
import type { Playground } from "../playground.ts";

for (const [number, lesson] of LESSONS.entries()) {
  const { title, question, task, answer, better } = lesson;
  inPage(`lesson ${number + 1} can be done: ${title}`, async (playground) => {
    const { page } = playground;
    await playground.openLesson(title);
    const panel = page.locator(".lesson");
    assertEquals(await panel.locator(".task").count(), 0, "first the guess");
    await panel.getByText(question.answers[0]!, { exact: true }).click();
    await page.getByLabel("Speed").selectOption("1");
    const controls = task.filter((part) => typeof part !== "string");
    for (const { text } of controls) {
      const control = panel.getByRole("button", { name: text, exact: true });
      const { x, y, width, height } = (await control.boundingBox())!;
      assert(x >= 0 && y >= 0 && x + width <= 1280 && y + height <= 800, text);
      await control.click();
      await control.and(page.locator(".done")).waitFor();
    }
    if (controls.length === 0) {
      await panel.getByRole("button", { name: "Play", exact: true }).click();
    }
    await panel.getByText(answer.slice(0, 40)).waitFor();
    await playground.button("Play").first().waitFor(); // paused: the picture shows the answer
    const next = number + 1 < LESSONS.length ? "Next lesson" : "Write my node";
    const box = (await playground.button(next).boundingBox())!;
    assert(box.y + box.height <= 800, `"${next}" is at ${box.y} px`);
    if (lesson.run.source === undefined) return;
    await playground.tab("Log").click();
    await page.locator(".panel :is(.log, .empty)").first().waitFor();
    assertEquals(await page.getByText("was read before init").count(), 0);
    if (better === undefined) return;
    await playground.button("Show better code").click();
    await page.locator(".cm-added").first().waitFor();
    if (lesson.id === "retries") return; // it only adds lines
    await page.locator(".cm-removed").first().waitFor();
  });
}

inPage("Play waits for a run that is still loading", async (playground) => {
  const { page } = playground;
  await playground.button("Lessons").click();
  const lesson = page.locator(".drawer").getByText(LESSONS[8]!.title);
  const play = await playground.button("Play").first().elementHandle();
  await lesson.evaluate((lesson: HTMLElement, play) => {
    lesson.click(); // loads the run
    (play as HTMLElement).click();
  }, play);
  await playground.button("Pause").first().waitFor();
});

inPage(
  "with the keyboard, Enter opens the list of lessons and chooses one, and Escape returns to the button",
  async (playground) => {
    const { page } = playground;
    const { keyboard } = page;
    const focus = page.locator(":focus");
    for (const name of ["New run", "Lessons"]) {
      const button = playground.button(name);
      await button.focus();
      await keyboard.press("Enter");
      await page.locator(".drawer").locator(":focus").waitFor();
      await keyboard.press("Escape");
      await button.and(focus).waitFor();
    }
    await keyboard.press("Enter");
    await page.locator(".drawer").locator(":focus").waitFor();
    await keyboard.press("Tab");
    await keyboard.press("Enter");
    await page.getByRole("heading", { name: LESSONS[1]!.title }).waitFor();
    await page.locator(".lesson").and(focus).waitFor();
  },
);

inPage(
  "the second action of a lesson follows the first, and can't be chosen before it",
  async (playground) => {
    const { page } = playground;
    await playground.openLesson("Missed news");
    await page.locator(".guess button").first().click();
    const [cut, connect] = [
      playground.button("Cut n0 off"),
      playground.button("connect it again"),
    ];
    await page.getByLabel("Speed").selectOption("1");
    await playground.goTo(300);
    assert(await connect.isDisabled());
    await cut.click();
    await playground.button(/^n0, .*group B/).waitFor();
    await connect.click(); // once n0 knows less
    await playground.button(/^n0, (?!.*group)/).waitFor();
    await page.locator(".answer").waitFor();
  },
);

inPage(
  "the browser's Back button returns to the lesson or run before",
  async (playground) => {
    const { page } = playground;
    const title = (number: number) =>
      page.getByRole("heading", { name: LESSONS[number]!.title });
    await playground.openLesson(LESSONS[2]!.title);
    await playground.openLesson(LESSONS[3]!.title);
    await playground.button("New run").click();
    await playground.button("Start").click();
    await title(3).waitFor({ state: "detached" });
    await playground.pause();
    for (const number of [3, 2]) {
      await page.goBack();
      await title(number).waitFor();
    }
    await page.goBack();
    await playground.button("Crash the leader.").or(
      page.getByText("Five nodes elect a leader."),
    ).first().waitFor();
  },
);

inPage(
  "a lesson that is done can be begun again",
  async (playground) => {
    const { page } = playground;
    for (let i = 0; i < 2; i++) {
      await playground.openLesson(LESSONS[0]!.title);
      await page.locator(".guess button").nth(2).waitFor();
      assertEquals(await page.locator(".answer, .task").count(), 0);
      await page.locator(".guess button").first().click();
      await page.getByLabel("Speed").selectOption("1");
      await playground.button("Drop a request").click();
      await page.locator(".answer").waitFor();
    }
  },
);

inPage(
  "a lesson's action also works after the clients' last request",
  async (playground) => {
    const { page } = playground;
    await playground.openLesson(LESSONS[0]!.title);
    await page.locator(".guess button").first().click();
    await page.getByLabel("Speed").selectOption("Infinity");
    await playground.button("Play").first().click();
    await page.getByText("Finished. No verdict").waitFor();
    await page.getByLabel("Speed").selectOption("1");
    await playground.button("Drop a request").click();
    await page.getByText(LESSONS[0]!.answer.slice(0, 40)).waitFor();
  },
);

inPage(
  "a double click on “Next lesson” doesn't answer the next lesson's question",
  async (playground) => {
    const { page } = playground;
    await playground.openLesson(LESSONS[0]!.title);
    await page.locator(".guess button").first().click();
    await page.getByLabel("Speed").selectOption("1");
    await page.locator(".task .do").click();
    await playground.button("Next lesson").click();
    await page.getByRole("heading", { name: LESSONS[1]!.title }).waitFor();
    const answer = page.locator(".guess button").last();
    await answer.dispatchEvent("click", { detail: 2 }); // whatever is there by then
    assertEquals(await answer.getAttribute("aria-pressed"), "false");
    await answer.click();
    await page.locator(".task").waitFor();
  },
);

inPage(
  "after going back, a lesson's action replaces the earlier one",
  async (playground) => {
    await playground.openLesson("The next leader");
    await playground.page.locator(".guess button").first().click();
    const crash = playground.button("Crash the leader");
    await crash.click();
    await crash.and(playground.page.locator(".done")).waitFor();
    assert(await crash.isDisabled(), "the next leader would crash, too");
    await playground.goTo(300);
    await crash.click();
    await crash.and(playground.page.locator(".done")).waitFor();
    assertEquals(await playground.changes().count(), 1);
  },
);

inPage(
  "the last lesson leads to the user's own project",
  async (playground) => {
    const { page } = playground;
    await playground.openLesson(LESSONS.at(-1)!.title);
    await page.locator(".guess button").first().click();
    await page.getByLabel("Speed").selectOption("1");
    for (
      const name of ["Cut the leader off", "ask it for key 0"]
    ) {
      await playground.button(name).click();
      await playground.button(name).and(page.locator(".done")).waitFor();
    }
    await page.getByText("deno task new ../my-node").waitFor();
    await playground.button("Write my node").click();
    await page.locator(".cm-content").getByText("setUp").first().waitFor();
    await page.getByTitle("The node that is running").getByText("My echo node")
      .waitFor();
  },
);

inPage(
  "requests that timed out, or that a node gave up, are in the result and in the table",
  async (playground) => {
    const { page } = playground;
    const result = page.locator(".result p");
    await playground.openLesson("Requests that wait");
    await playground.tab("Code").click();
    await playground.write(leak.run.source!.replace("3_600_000", "1500"));
    await playground.tab("Overview").click();
    await page.locator(".result").getByText(
      /^The nodes had \d+ timeouts/,
    )
      .waitFor();
    await playground.openLesson("The time of day");
    await playground.goTo(800); // n0 waits for a reply
    assertEquals(await page.getByText("gave up").count(), 0);
    await playground.showDetails("n0");
    await playground.enter("Wall clock ahead, s", "60");
    await playground.button("Set").click();
    await playground.changes().first().waitFor();
    await playground.goTo(1200);
    await result.getByText("n0: gave up too early").waitFor();
    await page.getByRole("columnheader", { name: "gave up" }).waitFor();
    await page.getByText(/^0 answered, 0 timed out, 1 given up, /).waitFor();
    const { scrollWidth, clientWidth } = await page.locator(".table.nodes")
      .evaluate((table) => ({
        scrollWidth: table.scrollWidth,
        clientWidth: table.clientWidth,
      }));
    assert(scrollWidth <= clientWidth, `${scrollWidth} px in ${clientWidth}`);
  },
);

inPage(
  "the message about a number that was handed out twice names both leaders, whichever nodes the clients have asked",
  async (playground) => {
    const { page } = playground;
    await playground.openLesson("A leader is cut off");
    await playground.goTo(380);
    await playground.change("n0", "Cut off");
    await playground.playUntil(
      page.getByText(
        /^c1 got 2 from n0 at \d+ ms. c1 got 2 from n1 through n2 at \d+ ms$/,
      ),
    );
  },
);

inPage(
  "the wall clock is set while a request waits long enough to show it, which is soon the case",
  async (playground) => {
    const { page } = playground;
    await playground.openLesson("The time of day");
    await page.locator(".guess button").first().click();
    await playground.goTo(1900); // the reply to n0 is about to arrive
    await page.getByLabel("Speed").selectOption("2");
    await playground.button("Set n0’s wall clock ahead").click();
    await page.locator(".answer").waitFor();
    const [change] = (await playground.done(1)).options.interventions!;
    const atMs = change!.atMs!;
    assert(atMs > 2000 && atMs < 2800, `${atMs}`);
  },
);

inPage(
  "a reload keeps the answer to a lesson's question, and its action can't be repeated while it lasts",
  async (playground) => {
    const { page } = playground;
    await playground.openLesson("A busy node");
    const answer = page.locator(".guess button").nth(1);
    await answer.click();
    await page.reload();
    await answer.and(page.locator("[aria-pressed=true]")).waitFor();
    const slow = playground.button("Slow n1 down");
    await slow.click();
    await slow.and(page.locator(":disabled")).waitFor();
    assertEquals(await playground.changes().count(), 1);
    await playground.pause();
    await playground.change("n1", "Full speed");
    await slow.and(page.locator(":enabled")).waitFor();
  },
);

inPage(
  "after all lessons, the page offers none, also for the run of a lesson",
  async (playground) => {
    const { page } = playground;
    const ids = JSON.stringify(LESSONS.map(({ id }) => id));
    await page.evaluate((ids) => {
      const { localStorage } = globalThis as unknown as {
        localStorage: { setItem(name: string, value: string): void };
      };
      localStorage.setItem("gyre lessons", ids);
    }, ids);
    await page.reload();
    await playground.openLesson("The next leader");
    await page.locator(".guess button").first().click();
    await playground.button("Close").click();
    const story = page.locator(".story");
    await story.getByText("Click a node").waitFor();
    assertEquals(await story.getByRole("button").count(), 0);
  },
);

inPage(
  "a reload keeps a lesson open that runs its better code",
  async (playground) => {
    const { page } = playground;
    const title = "Trying again";
    await playground.openLesson(title);
    await page.locator(".guess button").first().click();
    await page.getByLabel("Speed").selectOption("1");
    await page.locator(".task .do").first().click();
    await playground.button("Show better code").click();
    const chosen = page.getByLabel("File").locator("option:checked");
    await chosen.getByText("Lesson 6, better").waitFor({ state: "attached" });
    await playground.button("Run").click();
    await page.locator(".code .state").getByText("running", { exact: true })
      .waitFor();
    await playground.pause();
    await page.reload();
    await page.getByRole("heading", { name: title }).waitFor();
    await chosen.getByText("Lesson 6, better").waitFor({ state: "attached" });
  },
);

/** Does a lesson, and runs its better code. */
async function runBetter(
  playground: Playground,
  title: string,
  act: string = "Play",
): Promise<void> {
  const { page } = playground;
  await playground.openLesson(title);
  await page.locator(".guess button").first().click();
  await page.getByLabel("Speed").selectOption("1");
  await playground.button(act).first().click();
  await playground.button("Show better code").click();
  await page.getByLabel("File").locator("option:checked")
    .getByText("better").waitFor({ state: "attached" });
  await playground.button("Run").click();
}

for (
  const [title, act, said] of [
    ["Trying again", "Drop the next reply", "has added the number only once"],
    ["A shared counter", undefined, "the store refused the second sum"],
    ["Reading after a write", undefined, "the client got the latest value"],
  ] as const
) {
  inPage(
    `better code shows what it changes: ${title}`,
    async (playground) => {
      await runBetter(playground, title, act);
      await playground.page.locator(".story.good").getByText(said).waitFor();
      await playground.button("Play").first().waitFor(); // it has stopped there
    },
  );
}

inPage(
  "a finished lesson is still finished after a reload, also with its better code",
  async (playground) => {
    const { page } = playground;
    await runBetter(playground, "Trying again", "Drop the next reply");
    await page.locator(".story.good").waitFor();
    await page.reload();
    await page.locator(".answer").waitFor();
    await playground.button("Next lesson").waitFor();
  },
);

inPage(
  "an edited copy of a lesson's code gets the lesson's action again, and the lesson stays open",
  async (playground) => {
    const { page } = playground;
    await playground.openLesson("Trying again");
    await page.locator(".guess button").first().click();
    await page.getByLabel("Speed").selectOption("1");
    await playground.button("Drop the next reply").click();
    await page.locator(".answer").waitFor();
    await playground.tab("Code").click();
    const editor = page.locator(".cm-content");
    await editor.getByText("n0 keeps the counter").waitFor();
    await editor.click();
    await page.keyboard.press("ControlOrMeta+Home");
    await page.keyboard.type("// mine\n");
    await page.keyboard.press("ControlOrMeta+Enter");
    await page.getByText("The same again, with your code.").waitFor();
    await page.getByText(/^counter (\d+), should be (?!\1$)/).waitFor();
    await playground.pause();
    await page.reload();
    await page.getByRole("heading", { name: "Trying again" }).waitFor();
    await page.locator(".answer").waitFor();
  },
);

inPage(
  "a lesson says why there is no leader if too many nodes have crashed, and leads on",
  async (playground) => {
    const { page } = playground;
    await playground.openLesson("The next leader");
    await playground.goTo(1000);
    const said = page.locator(".story");
    assertEquals(await said.innerText(), "");
    for (const id of ["n0", "n1", "n2"]) await playground.change(id, "Crash");
    await said.getByText("too few nodes can vote").waitFor();
    await page.getByLabel("Speed").selectOption("1");
    await playground.button("Restart n0, n1 and n2").click();
    await said.getByText("too few nodes").waitFor({ state: "detached" });
    await playground.button(/^n\d, up, leader · term 2/).waitFor();
  },
);

inPage(
  "lesson 11: the link to crash the leader follows what the user does elsewhere",
  async (playground) => {
    const { page } = playground;
    await playground.openLesson("The next leader");
    await page.locator(".guess button").first().click();
    await playground.goTo(1000);
    const crash = playground.button("Crash the leader");
    const enabled = crash.and(page.locator(":enabled"));
    const disabled = crash.and(page.locator(":disabled"));
    await playground.change("n0", "Crash"); // by hand
    await disabled.waitFor();
    await playground.button("Undo the last").click();
    await enabled.waitFor();
    await playground.change("n1", "Crash");
    await playground.change("n2", "Crash");
    await enabled.click();
    await disabled.waitFor();
    await playground.button("Undo the last").click();
    await enabled.waitFor();
  },
);

inPage(
  "lesson 7 shows the stored sum beside the right one",
  async (playground) => {
    const { page } = playground;
    await playground.openLesson("A shared counter");
    await page.locator(".guess button").first().click();
    await playground.button("Play").first().click();
    await page.locator(".result").getByText("should be 6 + 1 + 1 = 8")
      .waitFor();
    assertEquals(
      await page.locator(".service").innerText(),
      "lin-kv\ncounter = 7",
    );
  },
);

inPage(
  "a lesson can be watched again, up to its answer",
  async (playground) => {
    const { page } = playground;
    await playground.openLesson("The time of day");
    await page.locator(".guess button").first().click();
    const act = playground.button("Set n0’s wall clock ahead");
    await act.click();
    await playground.button("Watch again").click();
    const mistake = playground.button(/^n0, .*gave up too early/);
    await mistake.waitFor({ state: "detached" });
    await mistake.waitFor();
    await playground.button("Play").waitFor();
    assert(await act.isDisabled());
    assertEquals(await playground.changes().count(), 1);
  },
);

inPage(
  "in lesson 10, both leaders give out the same number after the cut",
  async (playground) => {
    const { page } = playground;
    await playground.openLesson("A leader is cut off");
    await page.locator(".guess button").first().click();
    await playground.button("Cut n0 off").click();
    const times = page.locator(".story").getByRole("button", {
      name: /^\d+ ms$/,
    });
    const firstMs = parseInt(await times.first().innerText());
    const [cut] = (await playground.done(1)).options.interventions!;
    assert(firstMs > cut!.atMs!, `${firstMs} ms, cut at ${cut!.atMs} ms`);
  },
);

inPage(
  "a slow node shows its unread messages, and the chart has a line for each node",
  async (playground) => {
    const { page } = playground;
    await playground.openLesson("A busy node");
    await page.locator(".guess button").first().click();
    await playground.button("Slow n1 down").click();
    // The button starts playing, which must not happen after the jump.
    await playground.button("Pause").or(page.locator(".answer")).waitFor();
    await playground.pause();
    await playground.goTo(2425);
    await playground.button(/^n1, slow, slow: 2 unread/).waitFor();
    await playground.openLesson("Requests that wait");
    await playground.goTo(6050);
    await page.getByText("Waiting requests: 39 at n0, 10 at n1, 10 at n2")
      .waitFor();
    assertEquals(await page.locator(".chart .curve").count(), 3);
  },
);

inPage(
  "the run of better code can be watched again, and lesson 3 calls its rings requests",
  async (playground) => {
    const { page } = playground;
    const result = page.locator(".story.good").getByText("n0 has waited");
    await runBetter(playground, "The time of day", "Set n0’s wall clock ahead");
    await result.waitFor();
    await page.locator(".network .legend").getByText("request waiting")
      .waitFor();
    await playground.button("Watch again").click();
    await result.waitFor({ state: "detached" });
    await result.waitFor();
  },
);

/** Moving through a run: keys, steps, violations on the time line, and the time after the end. */
import { assert, assertEquals } from "@std/assert";
import { encodeLink } from "../../../lib/testing/sim/link.ts";
import { createRun } from "../../../playground/runs.ts";
import { browser, file, inPage } from "../in_page.ts";
import { openPlayground } from "../playground.ts";

/** A run in which a client gets a wrong answer. */
const WRONG = createRun("g-counter", { nodes: 3, faults: ["duplication"] });

inPage("there and back again is the same", async (playground) => {
  await playground.goTo(2000);
  await playground.step();
  const there = await playground.state();
  const event = await playground.event();
  for (let i = 0; i < 4; i++) await playground.step();
  assertEquals(await playground.event(), event + 4);
  for (let i = 0; i < 4; i++) await playground.back();
  assertEquals(await playground.state(), there);
  await playground.goTo(9000);
  await playground.goTo(1000);
  await playground.goTo(2000);
  await playground.step();
  assertEquals(await playground.state(), there);
  await playground.button("To the start").click();
  await playground.page.getByText("step 0").waitFor();
});

inPage(
  "a time that is chosen while another run loads is a time of that run",
  async (playground) => {
    const { page } = playground;
    await playground.button("Lessons").click();
    await page.locator(".lessons button").first().waitFor();
    await page.evaluate(`{
      document.querySelector(".lessons button").click();
      const time = document.querySelector("input[type=range]");
      time.value = Math.sqrt(700);
      time.dispatchEvent(new Event("input", { bubbles: true }));
    }`);
    await page.locator(".node").nth(3).waitFor({ state: "detached" });
    await page.locator(".clock strong").getByText("700 ms").waitFor();
    assertEquals(await page.locator(".node").count(), 3);
  },
);

inPage(
  "Space always plays and pauses, also after a click on a button or a choice; arrows go a step",
  async (playground) => {
    const { page } = playground;
    const { keyboard } = page;
    await playground.afterwards(() => keyboard.press("ArrowRight"));
    await playground.afterwards(() => keyboard.press("ArrowRight"));
    await playground.afterwards(() => keyboard.press("ArrowLeft"));
    assertEquals(await playground.event(), 1);
    const press = async () => {
      await keyboard.press(" ");
      await playground.button("Pause").waitFor();
      await keyboard.press(" ");
      await playground.button("Play").waitFor();
    };
    await press();
    await playground.step(); // the button has the focus now
    const event = await playground.event();
    await press();
    await page.getByLabel("Speed").selectOption("0.25");
    await page.getByLabel("Speed").focus();
    await press();
    await playground.tab("Messages").click();
    await press();
    assert(await playground.event() >= event);
    // A text field takes the key.
    await page.getByLabel("Filter").click();
    await keyboard.type("n1 n2");
    assertEquals(await page.getByLabel("Filter").inputValue(), "n1 n2");
    await playground.button("Play").waitFor();
  },
);

inPage(
  "a violation stops the run, is said in plain words, and is marked on the time line",
  async (playground) => {
    const { page } = playground;
    const said = page.locator(".story.bad");
    await said.getByText(/^Wrong count: n\d returned \d+$/).waitFor();
    await page.locator(".result").getByText(/Wrong count/).waitFor();
    const time = await page.locator(".clock strong").innerText();
    const mark = page.getByRole("button", { name: /^Go to the violation/ });
    await playground.goTo(500);
    await said.waitFor({ state: "detached" });
    await mark.click();
    await said.getByText(/Wrong count/).waitFor();
    assertEquals(await page.locator(".clock strong").innerText(), time);

    // The message belongs to the violation's time, at which several steps may happen.
    const clock = page.locator(".clock strong");
    let steps = 0;
    for (; await clock.innerText() === time; steps++) await playground.back();
    await said.waitFor({ state: "detached" });
    for (; steps > 0; steps--) await playground.step();
    await said.getByText(/Wrong count/).waitFor();
    assertEquals(await clock.innerText(), time);

    // The message leads to the reply that shows the violation.
    const text = await said.getByRole("button").first().innerText();
    const [, node, value] = /(n\d) returned (\d+)/.exec(text)!;
    await said.getByRole("button", { name: text }).click();
    const reply = page.getByLabel("Message", { exact: true });
    await reply.getByText(new RegExp(`^${node} → c\\d`)).or(
      reply.getByText(`read_ok ${node} → c`),
    ).first().waitFor();
    await reply.getByText(new RegExp(`"value": ${value}\\b`)).waitFor();
    await reply.getByText("on its way").waitFor();
    // The overview doesn't contradict the message.
    await playground.tab("Overview").click();
    await page.locator(".result").getByText(`At ${time}: ${text}`).waitFor();
    await playground.tab("Messages").click();
    await page.locator("tr.selected").getByText("read_ok").waitFor();
    await said.getByText(text).waitFor();

    // Links that were shared there, or at the violation, show the same.
    const share = async () => {
      const shown = await clock.innerText();
      await playground.button("Share").click();
      await page.waitForURL(({ hash }) => {
        const [, atMs] = /@(\d+(?:\.\d+)?)/.exec(hash)!;
        return `${Math.round(Number(atMs))} ms` === shown;
      });
      const { hash } = new URL(page.url());
      const other = await openPlayground(browser!, file, { hash });
      await other.page.locator(".story.bad").getByText(text).waitFor();
      await other.page.locator(".clock strong").getByText(shown).waitFor();
      await other.page.getByRole("button", { name: /^Go to the violation/ })
        .waitFor();
      await other.close();
      return shown;
    };
    assert(await share() !== time);
    await mark.click();
    await clock.getByText(time).waitFor();
    assertEquals(await share(), time);
  },
  { hash: `#${await encodeLink(WRONG)}` },
);

for (const width of [1280, 390]) {
  inPage(
    `the marks of faults, changes and violations lead to their times, by finger and by keyboard: ${width} px`,
    async (playground) => {
      const { page } = playground;
      const clock = page.locator(".clock strong");
      const marks = page.locator(".marks").getByRole("button");
      await page.getByRole("button", { name: /^Go to the violation/ })
        .waitFor();
      const brokeAt = await clock.innerText();
      const slider = (await page.getByLabel("Time in the run").boundingBox())!;
      const names = await marks.evaluateAll((all) =>
        all.map((mark) => mark.getAttribute("aria-label")!)
      );
      const changes = names.filter((name) => name.includes("clocks of n1"));
      assert(names.length >= 5 && changes.length === 2, names.join("; "));
      for (const act of ["tap", "press"] as const) {
        for (const name of names) { // each has another time than the one before
          const mark = playground.button(name);
          const box = (await mark.boundingBox())!;
          assert(box.height >= 24 && box.y >= slider.y + slider.height, name);
          const [, time = brokeAt] = / (?:from|at) ([\d.]+ m?s)/.exec(name) ??
            [];
          if (act === "tap") await mark.tap();
          else await mark.press("Enter");
          await clock.getByText(time, { exact: true }).waitFor();
        }
      }
    },
    {
      width,
      hasTouch: true,
      hash: `#${await encodeLink(
        createRun("g-counter", {
          nodes: 3,
          faults: ["duplication", "crash"],
          // Their marks overlap. Each takes the clicks on its own side.
          interventions: [16_500, 17_100].map((atMs) => ({
            kind: "clock",
            node: "n1",
            atMs,
          })),
        }),
      )}`,
    },
  );
}

inPage(
  "after the end, the run goes on, and can be changed",
  async (playground) => {
    const { page } = playground;
    const ended = page.getByText("Finished: all checks passed.");
    await playground.playUntil(ended);
    await playground.change("n1", "Crash");
    await playground.button(/^n1, down/).waitFor();
    await playground.change("n1", "Restart");
    await playground.playUntil(playground.button(/^n1, up/), "1");
    const run = await playground.run();
    assert(run.options.durationMs! > 20_000);
    await playground.playUntil(ended);
    const event = await playground.event();
    await playground.button("Continue the run").click();
    while (await playground.event() <= event) {
      await page.evaluate("new Promise(requestAnimationFrame)");
    }
  },
  { hash: `#${await encodeLink(createRun("echo", { nodes: 3 }))}@100` },
);

inPage(
  "a link to a moment after a violation opens at this moment, and so does a reload",
  async (playground) => {
    const { page } = playground;
    const clock = page.locator(".clock strong");
    const mark = page.getByRole("button", { name: /^Go to the violation/ });
    await mark.waitFor();
    await clock.getByText("9000 ms").waitFor();
    await page.reload();
    await mark.waitFor();
    await clock.getByText("9000 ms").waitFor();
    await mark.click();
    await page.locator(".story.bad").getByText(/^Wrong count/).waitFor();
  },
  { hash: `#${await encodeLink(WRONG)}@9000` },
);

inPage(
  "a run that was continued keeps its settings, and its time line reaches its latest time",
  async (playground) => {
    const { page } = playground;
    const ended = page.getByText("Finished: all checks passed.");
    const running = page.getByTitle("The node that is running");
    await running.getByText("2 nodes, loss, partition").waitFor();
    await playground.playUntil(ended);
    await playground.button("Continue the run").click();
    await ended.waitFor({ state: "detached" });
    await ended.waitFor();
    await running.getByText("2 nodes, loss, partition").waitFor();
    const timeLine = page.getByLabel("Time in the run");
    const max = await timeLine.getAttribute("max");
    await playground.goTo(10_000);
    assertEquals(await timeLine.getAttribute("max"), max);
    await playground.button("New run").click();
    const requests = page.getByLabel("Number of requests");
    assertEquals(await requests.inputValue(), "30");
    assertEquals(await page.getByText("loss: messages get lost").count(), 1);
  },
  {
    hash: `#${await encodeLink(
      createRun("echo", {
        nodes: 2,
        operations: 30,
        durationMs: 5000,
        faults: ["loss", "partition"],
      }),
    )}@100`,
  },
);

inPage(
  "the time line shows the whole run from the start, and keeps its scale",
  async (playground) => {
    const { page } = playground;
    await playground.button("New run").click();
    await page.getByLabel("Workload").selectOption("g-counter");
    await page.getByLabel("duplication").check();
    await playground.button("Start").click();
    await page.locator(".scale").getByText("36 s").waitFor();
    const timeLine = page.getByLabel("Time in the run");
    const max = await timeLine.getAttribute("max");
    await page.getByLabel("Speed").selectOption("Infinity");
    await page.locator(".story.bad").getByText(/^Wrong count/).waitFor();
    assertEquals(await timeLine.getAttribute("max"), max);
    await page.locator(".marks").getByText("duplication").first().waitFor();
  },
  { hash: "" },
);

inPage(
  "a step back during a long way back goes on from its end",
  async (playground) => {
    const { page } = playground;
    await playground.goTo(20_000);
    await page.evaluate(`(() => {
      const line = document.querySelector("[type=range]");
      line.value = Math.sqrt(1000);
      line.dispatchEvent(new Event("input", { bubbles: true }));
      document.querySelector("[aria-label='One step back']").click();
    })()`);
    await page.locator(".clock strong").getByText(/^(9\d\d|1000) ms$/)
      .waitFor();
  },
);

inPage(
  "the time line keeps its length when the past is changed",
  async (playground) => {
    const line = playground.page.getByLabel("Time in the run");
    await playground.goTo(20_000);
    const before = await line.getAttribute("max");
    await playground.goTo(1000);
    await playground.change("n0", "Crash");
    assertEquals(await line.getAttribute("max"), before);
  },
);

inPage(
  "after a click on a tab, the arrow keys move through the run",
  async (playground) => {
    const { page } = playground;
    await playground.goTo(1000);
    await playground.tab("Raft logs").click();
    await playground.afterwards(() => page.keyboard.press("ArrowRight"));
    await playground.tab("Raft logs").and(page.locator("[aria-selected=true]"))
      .waitFor();
  },
);

inPage(
  "the simulation doesn't wait for timers, each of which would take 4 ms",
  async (playground) => {
    const workers = playground.page.workers();
    for (const worker of workers) {
      await worker.evaluate(`{
        const set = setTimeout;
        self.timers = 0;
        self.setTimeout = (...args) => (self.timers++, set(...args));
      }`);
    }
    await playground.goTo(3000);
    const counts = await Promise.all(
      workers.map((one) => one.evaluate("timers")),
    );
    assertEquals(counts, [0, 0]);
  },
  { inspectsWorkers: true },
);

inPage(
  "Shift and an arrow key go to the same steps as the buttons for decisions",
  async (playground) => {
    const { page } = playground;
    const clock = page.locator(".clock .soft");
    const stepAfter = async (act: () => Promise<void>) => {
      const before = await clock.innerText();
      await act();
      await clock.getByText(before, { exact: true }).waitFor({
        state: "detached",
      });
      return await clock.innerText();
    };
    const next = () => playground.button("Next decision").click();
    await playground.goTo(800);
    await playground.change("n0", "Crash");
    await stepAfter(next);
    const first = await stepAfter(next);
    const second = await stepAfter(next);
    assertEquals(
      await stepAfter(() => page.keyboard.press("Shift+ArrowLeft")),
      first,
    );
    assertEquals(
      await stepAfter(() => page.keyboard.press("Shift+ArrowRight")),
      second,
    );
  },
);

/** The first impression: the size, what fits where, the start page and the Raft demo. */
import { assert, assertEquals } from "@std/assert";
import { gzipSync } from "node:zlib";
import { encodeLink } from "../../../lib/testing/sim/link.ts";
import { LESSONS } from "../../../playground/lessons/mod.ts";
import { RAFT_DEMO } from "../../../playground/runs.ts";
import { html, inPage } from "../in_page.ts";
import type { Playground } from "../playground.ts";

Deno.test("it has at most 464 kB gzipped, and 240 kB without the editor", () => {
  const sizeOf = (text: string) => gzipSync(text, { level: 9 }).length;
  const [, editorCode] = / id="editor-code">([^]*?)<\/script>/.exec(html)!;
  const gzipped = sizeOf(html);
  const editor = sizeOf(editorCode!);
  assert(gzipped <= 464_000, `${gzipped} B`);
  assert(gzipped - editor <= 240_000, `${gzipped - editor} B`);
});

/** Asserts that an element is completely inside the window. */
async function assertInside(
  element: ReturnType<Playground["tab"]>,
  { width, height }: { width: number; height: number },
): Promise<void> {
  const box = (await element.boundingBox())!;
  assert(
    box.x >= 0 && box.y >= 0 && box.x + box.width <= width &&
      box.y + box.height <= height,
    `${element}: ${JSON.stringify(box)} in ${width} × ${height}`,
  );
}

inPage(
  "the page opens on the reaper; then five nodes elect a leader, which crashes, and another one is elected",
  async (playground) => {
    const { page } = playground;
    await page.locator(".result.broken > p").getByText("n0 leaks").waitFor();
    await page.locator(".service").getByText("doesn’t exist").waitFor();
    await playground.button("Watch Raft elect a leader").click();
    await page.getByText("Five nodes elect a leader.").waitFor();
    await playground.button("Play").click();
    await page.getByLabel("Speed").selectOption("0.5");
    await playground.button(/^n0, up, leader · term 1/).waitFor();
    assertEquals(await page.locator(".node").count(), 5);
    await page.locator(".client").getByText("client c1").waitFor();
    await playground.button("Crash the leader.").click();
    await playground.button(/^n0, down/).waitFor();
    await page.getByText(/^n[1-4] got three of five votes/).waitFor();
    await playground.button(/^n[1-4], up, leader · term 2/).waitFor();
    await playground.button("take the first lesson").click();
    await page.getByRole("heading", { name: LESSONS[0]!.title }).waitFor();
  },
  { hash: "" },
);

inPage(
  "without disks, the Raft demo explains an election, also after later changes, and says for whom the client waits",
  async (playground) => {
    const { page } = playground;
    const said = page.locator(".story");
    await playground.goTo(800);
    await playground.change("n0", "Crash");
    await playground.goTo(2000); // the client has asked n0
    await said.getByText(
      "n4 got three of five votes, enough to lead in term 2.",
    )
      .waitFor();
    await page.getByText("client c1 waits for n0").waitFor();
    await playground.goTo(2200);
    await playground.change("n0", "Restart");
    await said.getByText("n0 keeps nothing on disk, so it has lost").waitFor();
    await playground.goTo(1000);
    await said.getByText("n0 is down. The orange rings run out.").waitFor();
    await playground.goTo(1330);
    await said.getByText("n4 asks the others for their votes.").waitFor();
    await playground.goTo(500);
    await said.getByText("Your earlier changes will be repeated.").waitFor();
    await playground.button("Remove them").click();
    await said.getByText("Crash the leader.").waitFor();
    for (const id of ["n0", "n1", "n2"]) await playground.change(id, "Crash");
    await playground.goTo(2000);
    await said.getByText("Only 2 nodes can vote").waitFor();
    await page.locator(".result").getByText("Only 2 of 5 nodes can vote")
      .waitFor();
    await playground.button("Undo the last crash").click();
    await said.getByText(/^n\d got three of five votes/).waitFor();
  },
  { hash: `#${await encodeLink({ ...RAFT_DEMO, hasDisks: false })}@0` },
);

for (
  const size of [{ width: 1280, height: 800 }, { width: 1440, height: 900 }]
) {
  inPage(
    `${size.width} × ${size.height}: network, details and time controls fit into the window, with a lesson and the editor, too`,
    async (playground) => {
      const { page } = playground;
      const check = async () => {
        for (const part of [".stage", ".panel", ".player", ".clock"]) {
          await assertInside(page.locator(part), size);
        }
        const [width, height] = await page.evaluate<[number, number]>(
          "[document.documentElement.scrollWidth, document.documentElement.scrollHeight]",
        );
        assertEquals({ width, height }, size, "nothing scrolls");
      };
      await check();
      for (const id of ["n0", "n1", "n2", "n3", "n4"]) {
        await playground.node(id).click();
        const menu = page.getByRole("dialog");
        await assertInside(menu, size);
        await assertInside(menu.getByText("Crash", { exact: true }), size);
        await page.keyboard.press("Escape");
      }
      await playground.openLesson(LESSONS[2]!.title);
      await check();
      await playground.openEditor();
      await check();
      await assertInside(playground.button("Run"), size);
    },
    size,
  );
}

inPage(
  "the panel and the picture don't move or change their size while time runs",
  async (playground) => {
    const { page } = playground;
    await playground.button("Play").click();
    await page.getByLabel("Speed").selectOption("1");
    await playground.button(/^n0, up, leader/).waitFor();
    const places = await page.evaluate<string[]>(`new Promise((resolve) => {
      const seen = new Set();
      let frames = 0;
      const look = () => {
        seen.add(JSON.stringify([".panel", ".stage", ".player"].map((part) =>
          document.querySelector(part).getBoundingClientRect())));
        if (++frames < 120) requestAnimationFrame(look);
        else resolve([...seen]);
      };
      look();
    })`);
    assertEquals(places.length, 1);
  },
);

for (
  const size of [
    { width: 960, height: 600 },
    { width: 853, height: 533 },
    { width: 683, height: 512 },
    { width: 1920, height: 1080 },
  ]
) {
  inPage(
    `${size.width} × ${size.height}: no table, no tab and no lane of the diagram is cut off, and its text is legible`,
    async (playground) => {
      const { page } = playground;
      // Only narrow windows hide the older entries of logs.
      const logs = size.width > 1180 ? ":not(.logs)" : "";
      const network = (await page.locator(".stage").boundingBox())!;
      assert(network.width < 2 * network.height, JSON.stringify(network));
      for (const lesson of [LESSONS[4]!, LESSONS.at(-1)!]) {
        await playground.openLesson(lesson.title);
        if (size.width < 820) await playground.button("Close").click();
        await playground.goTo(3000);
        const tabs = await page.getByRole("tab").allInnerTexts();
        for (const name of tabs.filter((tab) => /view|Mess|Raft/.test(tab))) {
          await playground.tab(name).click();
          await page.locator(".panel th").first().waitFor();
          const cut = await page.evaluate<string[]>(
            `[...document.querySelectorAll(".panel .table${logs}, .tabs")]
              .filter(({ scrollWidth, clientWidth }) => scrollWidth > clientWidth)
              .map(({ className }) => className)`,
          );
          assertEquals(cut, [], `${lesson.title}: ${name}`);
        }
        await playground.tab("Diagram").click();
        await page.locator(".spacetime .legend text").first().waitFor();
        const outside = () =>
          page.evaluate<string[]>(
            `new Promise(requestAnimationFrame).then(() => {
            const box = document.querySelector(".spacetime").getBoundingClientRect();
            return [...document.querySelectorAll(".lanes span, .spacetime .legend text")]
              .filter((text) => {
                const { right, top, bottom } = text.getBoundingClientRect();
                return right > box.right || top < box.top || bottom > box.bottom;
              })
              .map(({ textContent }) => textContent);
          })`,
          );
        let cut = await outside();
        for (let i = 0; i < 100 && cut.length > 0; i++) cut = await outside(); // it is drawn again for the panel's width
        assertEquals(cut, []);
        const smallest = await page.evaluate<number>(
          `Math.min(...[...document.querySelectorAll(".spacetime :is(text, span)")]
            .map((text) => parseFloat(getComputedStyle(text).fontSize) * (text.currentCSSZoom ?? 1)))`,
        );
        assert(smallest >= 13, `${smallest} px`);
      }
    },
    size,
  );
}

inPage(
  "on a phone, the network comes first, and the lesson's text is visible with it",
  async (playground) => {
    const { page } = playground;
    const size = { width: 390, height: 844 };
    await playground.openLesson(LESSONS[0]!.title);
    const network = (await page.locator(".stage").boundingBox())!;
    const text = page.getByText(LESSONS[0]!.idea.slice(0, 20));
    await assertInside(page.locator(".stage"), size);
    await assertInside(text, size);
    assert(network.y + network.height <= (await text.boundingBox())!.y);
    await page.locator(".guess button").first().click();
    // The network stays while the text scrolls.
    await playground.button("Drop a request").scrollIntoViewIfNeeded();
    await assertInside(page.locator(".stage"), size);
    await playground.button("Drop a request").click();
    await playground.button("Drop a request").and(page.locator(".done"))
      .waitFor();
  },
  { width: 390, height: 844 },
);

inPage(
  "on a phone, the network stays where it is while the text above it changes",
  async (playground) => {
    const { page } = playground;
    const topOf = async () => (await page.locator(".stage").boundingBox())!.y;
    await playground.goTo(800);
    await playground.button("Crash the leader.").click();
    await page.getByText("is down. The orange rings").waitFor();
    const before = await topOf();
    await playground.goTo(2500);
    await page.getByText(
      "got three of five votes, enough to lead in term 2",
    )
      .waitFor();
    assertEquals(await topOf(), before);
  },
  { width: 390, height: 844 },
);

inPage(
  "on a phone, the clock stands beside the time line, also late in a run with a violation",
  async (playground) => {
    const { page } = playground;
    const size = { width: 390, height: 844 };
    for (const ms of [0, 950, 19_500]) {
      await playground.goTo(ms);
      const clock = page.locator(".clock strong");
      const slider = page.getByLabel("Time in the run");
      await assertInside(clock, size);
      await assertInside(slider, size);
      const [text, line] = [
        (await clock.boundingBox())!,
        (await slider.boundingBox())!,
      ];
      assert(text.x >= line.x + line.width, `${ms} ms: beside it`);
      const middle = (box: typeof text) => box.y + box.height / 2;
      assert(Math.abs(middle(text) - middle(line)) < 4, `${ms} ms: one line`);
    }
    // The longest speed fits on a small phone, beside the long word "Pause".
    await page.setViewportSize({ width: 360, height: 640 });
    await playground.button("Play").click();
    await playground.button("Pause").waitFor();
    const missing = await page.evaluate<number>(`(() => {
      const select = document.querySelector(".player select");
      const whole = select.cloneNode(true);
      whole.style = "position: absolute; min-width: max-content";
      select.after(whole);
      return whole.offsetWidth - select.offsetWidth;
    })()`);
    assert(missing <= 0, `${missing} px`);
  },
  { width: 390, height: 844 },
);

inPage(
  "on a phone, nodes of a partition can be tapped and read",
  async (playground) => {
    const { page } = playground;
    await playground.goTo(1600);
    await playground.change("n0", "Cut off");
    await playground.change("n3", "Cut off");
    for (const id of ["n0", "n1", "n2", "n3", "n4"]) {
      const node = playground.node(id);
      const { width } = (await node.boundingBox())!;
      assert(width >= 40, `${id} is ${width} px wide`);
      const font = await page.evaluate<number>(
        "parseFloat(getComputedStyle(document.querySelector('.node')).fontSize)",
      );
      assert(font >= 13, `${id}: ${font} px`);
      await node.click();
      await page.getByRole("dialog", { name: `Change ${id}` }).waitFor();
      await page.keyboard.press("Escape");
    }
  },
  { width: 390, height: 844 },
);

inPage(
  "on a phone, “Details” in the menu of a node and of a message shows them below the network",
  async (playground) => {
    const { page } = playground;
    await playground.goTo(1600);
    const check = async (shown: ReturnType<Playground["tab"]>) => {
      await playground.button(/^(Details|Send a request…)$/).click();
      await shown.waitFor();
      const network = (await page.locator(".middle").boundingBox())!;
      const player = (await page.locator(".player").boundingBox())!;
      const isSeen = (y: number) =>
        y >= network.y + network.height && y < player.y - 40;
      let at = 0;
      for (let i = 0; i < 100 && !isSeen(at); i++) {
        await page.evaluate("new Promise(requestAnimationFrame)");
        at = (await shown.boundingBox())!.y;
      }
      assert(isSeen(at), `${shown}: ${at}`);
    };
    await playground.node("n4").click();
    await check(page.getByRole("heading", { name: "Node n4" }));
    await playground.tab("Messages").click();
    await page.getByLabel("Filter").fill("on its way");
    await page.locator("td button").first().click();
    await check(page.getByLabel("Message", { exact: true }));
  },
  { width: 390, height: 844 },
);

inPage(
  "on a phone on its side, the network is completely visible, with a lesson, too, and the details are below",
  async (playground) => {
    const { page } = playground;
    const size = { width: 844, height: 390 };
    const check = async () => {
      for (const part of [".stage", ".player", ".clock"]) {
        await assertInside(page.locator(part), size);
      }
      const stage = (await page.locator(".stage").boundingBox())!;
      for (const thing of await page.locator(".thing").all()) {
        const { y, height } = (await thing.boundingBox())!;
        assert(y >= stage.y && y + height <= stage.y + stage.height);
      }
    };
    await playground.goTo(1600);
    await check();
    await playground.openLesson(LESSONS[0]!.title);
    await page.locator(".guess button").first().click();
    await check();
    await assertInside(playground.button("Drop a request"), size);
    await playground.button("Code").click();
    await page.locator(".cm-line").first().waitFor();
    await playground.tab("Overview").click();
    await page.locator(".result").scrollIntoViewIfNeeded();
    await assertInside(page.locator(".result"), size);
    await page.locator(".stage").scrollIntoViewIfNeeded();
    await check();
  },
  { width: 844, height: 390 },
);

inPage(
  "on a phone, a lesson begins with its text, however far the page was scrolled",
  async (playground) => {
    const { page } = playground;
    await playground.goTo(1600);
    await playground.showDetails("n4");
    await playground.button("Set").scrollIntoViewIfNeeded();
    for (const { title } of LESSONS.slice(0, 2)) {
      assert(await page.locator("main").evaluate((main) => main.scrollTop) > 0);
      await playground.openLesson(title);
      const heading = page.getByRole("heading", { name: title });
      const stage = (await page.locator(".middle").boundingBox())!;
      const { y, height } = (await heading.boundingBox())!;
      assert(y >= stage.y + stage.height && y + height < 700, `${title}: ${y}`);
      await page.locator(".guess button").last().click();
      await playground.tab("Overview").scrollIntoViewIfNeeded();
      const pageHeight = await page.evaluate<number>(
        "document.documentElement.scrollHeight",
      );
      assertEquals(pageHeight, 844, "only the part below the header scrolls");
    }
  },
  { width: 390, height: 844 },
);

inPage(
  "on a phone, each lesson's question is visible with all answers",
  async (playground) => {
    const { page } = playground;
    const player = (await page.locator(".player").boundingBox())!;
    for (const { title } of LESSONS) {
      await playground.openLesson(title);
      const last = (await page.locator(".guess button").last().boundingBox())!;
      assert(last.y + last.height <= player.y, `${title}: ${last.y}`);
      const { height } = (await page.locator(".stage").boundingBox())!;
      assert(height > 150, `${title}: a picture of ${height} px`);
    }
  },
  { width: 390, height: 844 },
);

inPage(
  "the Raft demo plays on after its actions, and says when a request is lost",
  async (playground) => {
    const { page } = playground;
    await playground.goTo(800);
    await playground.button("Crash the leader.").click();
    await playground.button("Pause").waitFor();
    await playground.goTo(2000);
    await page.getByText("client c1 waits for n0").waitFor();
    await playground.button("Restart n0").click();
    await page.getByText("client c1 waits for n0, which has restarted")
      .waitFor();
  },
);

inPage(
  "the Raft demo explains paused nodes, and how to continue them",
  async (playground) => {
    const { page } = playground;
    const said = page.locator(".story");
    await playground.goTo(800);
    await playground.change("n0", "Pause");
    await playground.goTo(1000);
    await said.getByText("n0 is paused. The orange rings").waitFor();
    await playground.goTo(2500);
    await said.getByRole("button", { name: "Resume n0" }).waitFor();
    for (const id of ["n1", "n2"]) await playground.change(id, "Pause");
    await said.getByText("too few nodes can vote").waitFor();
    await said.getByRole("button", { name: "Resume n0, n1 and n2" }).click();
    await said.getByText("too few nodes can vote").waitFor({
      state: "detached",
    });
    await playground.node("n2").and(page.getByLabel(/up, /)).waitFor();
  },
);

const CUT_LINES = [
  { kind: "crash", node: "n1" },
  { kind: "crash", node: "n2" },
  { kind: "cut", src: "n0", dest: "n3" },
  { kind: "cut", src: "n0", dest: "n4" },
] as const;

inPage(
  "where cut lines prevent a new leader, the Raft demo says so, and connects all nodes",
  async (playground) => {
    const said = playground.page.locator(".story");
    await said.getByText("With these lines cut, no node gets them.").waitFor();
    await said.getByRole("button", { name: "Connect all nodes" }).click(); // and plays
    await playground.button(/^n\d, up, leader · term [2-9]/).waitFor();
    assertEquals(await said.getByText("With these lines cut").count(), 0);
  },
  {
    hash: `#${await encodeLink({
      ...RAFT_DEMO,
      options: {
        ...RAFT_DEMO.options,
        interventions: CUT_LINES.map((one) => ({ atMs: 800, ...one })),
      },
    })}@1500`,
  },
);

inPage(
  "a leader that is cut off can get a write afterwards, which only its own log has",
  async (playground) => {
    const { page } = playground;
    await playground.goTo(800);
    await playground.change("n0", "Cut off");
    await playground.goTo(2500);
    await page.getByText("n0 has stopped leading, as most nodes").waitFor();
    await playground.button("What if n0 had got a write?").click();
    const write = page.locator(".entries tr").filter({ hasText: "write 1001" });
    await write.getByText("not known to be committed").waitFor({
      state: "attached",
    });
    await page.getByLabel("Speed").selectOption("1");
    await playground.button("Connect all nodes").waitFor();
    await playground.goTo(1700);
    await playground.button("Connect all nodes").click();
    await playground.playUntil(
      page.getByText("n0 has passed the write of c2 on to n4"),
      "1",
    );
  },
);

inPage(
  "with the paper's elections, the same changes leave two leaders, also after a reload",
  async (playground) => {
    const { page } = playground;
    const choice = page.getByLabel("Without them, as in Raft’s paper");
    await page.getByText("the rules of elections").click();
    await playground.goTo(800);
    await playground.change("n0", "Cut off");
    await playground.goTo(3000);
    await playground.button(/^n0, up, pre-candidate/).waitFor();
    await choice.check();
    await playground.button(/^n0, up, leader · term 1/).waitFor();
    await page.getByText("n0 still believes that it leads.").waitFor();
    await page.reload();
    await playground.button(/^n0, up, leader · term 1/).waitFor();
    await playground.button(/^n[1-4], up, leader/).waitFor();
    await choice.uncheck();
    await playground.button(/^n0, up, pre-candidate/).waitFor();
  },
);

inPage(
  "the details of a replica have its vote and its log, and a button returns to the previous decision",
  async (playground) => {
    const { page } = playground;
    await playground.goTo(800);
    await playground.showDetails("n0");
    await page.getByText("for itself").waitFor();
    await page.getByText(/^matches up to \d+; \d+ is sent next/).nth(3)
      .waitFor();
    await playground.showDetails("n1");
    await page.getByText("for n0", { exact: true }).waitFor();
    await playground.button("Hide the details of n1").click();
    await page.getByRole("heading", { name: "What is this?" }).waitFor();
    await playground.button("Previous decision").click();
    await page.locator(".step").getByText(/stores entry|is committed/)
      .waitFor();
  },
);

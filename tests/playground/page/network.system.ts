/** Changes to nodes, links and messages in the network. */
import { assert, assertEquals } from "@std/assert";
import { encodeLink } from "../../../lib/testing/sim/link.ts";
import { leak } from "../../../playground/lessons/leak.ts";
import {
  crossesBox,
  onTheWay,
  pairs,
  type Point,
  towards,
} from "../../../playground/views/geometry.ts";
import { RAFT_DEMO } from "../../../playground/runs.ts";
import { SimulatedSession } from "../../../playground/worker/session.ts";
import { isFirefox } from "../../support/browser.ts";
import { inPage } from "../in_page.ts";
import { assertSameHash, type Playground } from "../playground.ts";

/** The distance between two boxes, in px. */
function distanceOf(
  a: { x: number; y: number; width: number; height: number },
  b: { x: number; y: number; width: number; height: number },
): number {
  const x = Math.max(0, a.x - b.x - b.width, b.x - a.x - a.width);
  const y = Math.max(0, a.y - b.y - b.height, b.y - a.y - a.height);
  return Math.hypot(x, y);
}

/** Returns the middle of a node. */
async function middleOf(playground: Playground, id: string) {
  const box = await playground.node(id).boundingBox();
  const { x, y, width, height } = box!;
  return { x: x + width / 2, y: y + height / 2 };
}

inPage(
  "a small menu opens next to a node, a link and a message, and changes the run",
  async (playground) => {
    const { page } = playground;
    await playground.goTo(1000);
    const menu = page.getByRole("dialog");
    for (const id of ["n0", "n2", "n4"]) {
      await playground.node(id).click();
      const node = (await playground.node(id).boundingBox())!;
      assert(distanceOf((await menu.boundingBox())!, node) < 30, id);
      if (id === "n0") await playground.tab("Raft logs").click();
      else await page.keyboard.press("Escape");
      await menu.waitFor({ state: "detached" });
    }
    const [a, b] = [
      await middleOf(playground, "n3"),
      await middleOf(playground, "n2"),
    ];
    await page.mouse.click((a.x + b.x) / 2, (a.y + b.y) / 2);
    await menu.getByText("n2 – n3").waitFor();
    await menu.getByText("Cut n2 → n3").click();
    const { options } = await playground.done(1);
    const { kind, src, dest, oneWay } = options.interventions![0] as {
      kind: string;
      src: string;
      dest: string;
      oneWay: boolean;
    };
    assertEquals([kind, src, dest, oneWay], ["cut", "n2", "n3", true]);

    await playground.tab("Messages").click();
    await page.getByLabel("Filter").fill("on its way");
    await page.locator("td button").first().click();
    await menu.getByText("Drop").click();
    const run = await playground.done(2);
    assertEquals(run.options.interventions![1]!.kind, "drop");
    await playground.tab("Overview").click();
    await playground.changes().getByText(/drop \w+ [cn]\d → [cn]\d/).waitFor();
    await assertSameHash(playground, run);
  },
);

inPage(
  "a line is marked only while its menu is open",
  async (playground) => {
    const { page } = playground;
    const [a, b] = [
      await middleOf(playground, "n3"),
      await middleOf(playground, "n2"),
    ];
    const picture = async () =>
      (await page.locator("canvas").screenshot()).toString("base64");
    /** Takes pictures until one is as wanted. The canvas is painted a little later. */
    const pictureThat = async (is: (picture: string) => boolean) => {
      for (let i = 0; i < 100; i++) {
        const taken = await picture();
        if (is(taken)) return taken;
      }
      throw new Error("The picture stays as it is");
    };
    let last = "";
    const plain = await pictureThat((one) => {
      const isStill = one === last;
      last = one;
      return isStill;
    });
    await page.mouse.click((a.x + b.x) / 2, (a.y + b.y) / 2);
    await page.getByRole("dialog").waitFor();
    await pictureThat((one) => one !== plain);
    await page.keyboard.press("Escape");
    await pictureThat((one) => one === plain);
  },
);

inPage(
  "nodes: crash, restart, pause, slow down, clocks, requests; undone and edited",
  async (playground) => {
    const { page } = playground;
    await playground.goTo(1700); // c1 is free
    for (
      const [name, state] of [
        ["Pause", /^n1, paused/],
        ["Resume", /^n1, up/],
        ["Slow down", /^n1, slow/],
        ["Full speed", /^n1, up/],
        ["Crash", /^n1, down/],
        ["Restart", /^n1, starting/],
      ] as const
    ) {
      await playground.change("n1", name);
      await playground.button(state).waitFor();
    }
    await playground.showDetails("n3");
    await playground.enter("Rate, ×", "2");
    await playground.enter("Wall clock ahead, s", "-30");
    await playground.button("Set").click();
    await playground.button(/^n3, .*clock × 2, wall clock −30 s/).waitFor();
    await playground.changes().getByText(
      "clock rate of n3: × 2, wall clock of n3: 30 s behind",
    ).waitFor();
    await page.getByLabel(/^Request/).selectOption("write");
    await playground.button("Send").click();
    await playground.changes().getByText(/c1 asks n3: write/).waitFor();
    await playground.done(8);

    await playground.button("Undo the last").click();
    const { options } = await playground.done(7);
    assert(options.interventions!.every(({ kind }) => kind !== "ask"));
    await playground.button(/^Edit: slow n1/).first().click();
    const json = page.getByLabel("The change as JSON");
    await json.fill("{");
    await playground.button("Save").click();
    await page.getByText("This is not JSON").waitFor();
    await json.fill('{"kind":"crash","node":"n4"}');
    await playground.enter("Time, ms", "1200");
    await playground.button("Save").click();
    await playground.button(/^n4, down/).waitFor();
    await playground.changes().first().getByText("1200 ms crash n4").waitFor();
    // Its time leads there.
    await playground.goTo(300);
    await playground.button("1200 ms").click();
    await page.locator(".clock strong").getByText("1200 ms").waitFor();
    await playground.button("Undo all").click();
    await playground.done(0);
    await playground.button(/^n4, up/).waitFor();
  },
);

inPage(
  "a request that the user sends leaves at once, or the list of changes says what it waits for",
  async (playground) => {
    const { page } = playground;
    await playground.goTo(1000);
    await playground.change("n0", "Pause"); // c1 waits for an answer soon
    await playground.playUntil(page.getByText("client c1 waits"), "1");
    await playground.showDetails("n3");
    const changes = playground.changes();
    for (const client of ["a free client", "c1"]) {
      await page.getByLabel(/^From/).selectOption(client);
      await page.getByLabel(/^Request/).selectOption("write");
      await playground.button("Send").click();
    }
    await changes.getByText(/c2 asks n3: write.*, no answer yet/).waitFor();
    await changes.getByText(
      /c1 asks n3: write.*, sent as soon as c1 has its previous answer/,
    ).waitFor();
    // The form shows the latest answer, and keeps the kind of request.
    await page.getByRole("status").getByText(/^c1 asked n3: write, sent/)
      .waitFor();
    await playground.showDetails("n2");
    assertEquals(await page.getByLabel(/^Request/).inputValue(), "write");
    await playground.tab("Messages").click();
    await page.getByRole("row", { name: /c2 → n3.*on its way/ }).waitFor();
  },
);

inPage(
  "a partition moves its groups apart, and groups keep their names when a node is dragged",
  async (playground) => {
    const { page } = playground;
    await playground.goTo(1500);
    await playground.change("n0", "Cut off");
    await playground.button(/^n0, .*group B/).waitFor();
    await playground.button(/^n1, .*group A/).waitFor();
    const places = await Promise.all(
      ["n0", "n1", "n2", "n3", "n4"].map((id) => middleOf(playground, id)),
    );
    const [alone, ...others] = places.map(({ x }) => x);
    assert(others.every((x) => x < alone! - 60), `${places}`);

    // The whole node follows the pointer: its button, and what the canvas shows.
    const { x, y } = await middleOf(playground, "n1");
    await page.mouse.move(x, y);
    await page.mouse.down();
    await page.mouse.move(x + 60, y + 40, { steps: 4 });
    const now = await middleOf(playground, "n1");
    assert(Math.hypot(now.x - x - 60, now.y - y - 40) < 3, JSON.stringify(now));
    await page.mouse.move(alone!, y + 40, { steps: 4 });
    await page.locator(".areas .over").getByText("Group B").waitFor();
    await page.mouse.up();
    await playground.button(/^n1, .*group B/).waitFor();
    await playground.button(/^n0, .*group B/).waitFor();
    await playground.button(/^n2, .*group A/).waitFor();
    // By keyboard: the panel has a menu for each node.
    await page.getByLabel("Group of n2").selectOption("C");
    await playground.button(/^n2, .*group C/).waitFor();
    await playground.change("n0", "Reconnect all");
    await playground.button(/^n0, (?!.*group)/).waitFor();
    await playground.button("Undo the last").click();
    await playground.button(/^n2, .*group C/).waitFor();
    for (
      const [id, name] of [
        ["n0", /^n0, .*group A/],
        ["n1", /^n1, .*group A/],
        ["n2", /^n2, (?!.*group)/],
      ] as const
    ) {
      await page.getByLabel(`Group of ${id}`).selectOption("A");
      await playground.button(name).waitFor(); // the next change starts from this one
    }
  },
);

inPage(
  "without a mouse: a node is chosen, crashed and started again",
  async (playground) => {
    const { page } = playground;
    const { keyboard } = page;
    await playground.goTo(1000);
    for (
      const [name, state] of [
        ["Crash", /^n2, down/],
        ["Restart", /^n2, starting/],
      ] as const
    ) {
      await playground.node("n2").focus();
      await keyboard.press("Enter");
      const entry = page.getByRole("dialog").getByText(name, { exact: true });
      await entry.and(page.locator(":focus")).waitFor(); // the first entry
      await keyboard.press("Enter");
      await playground.button(state).waitFor();
    }
  },
);

inPage(
  "a message under the pointer shows its body, and the run pauses while its menu is open",
  async (playground) => {
    const { page } = playground;
    await playground.goTo(1000);
    await page.evaluate("new Promise(requestAnimationFrame)");
    await page.getByLabel("Speed").selectOption("0.01");
    await playground.button("Play").click();
    const stage = (await page.locator(".stage").boundingBox())!;
    const bubble = page.locator(".bubble");
    // Look for a message along the line between two nodes.
    const [from, to] = [
      await middleOf(playground, "n0"),
      await middleOf(playground, "n1"),
    ];
    const menu = page.getByRole("dialog").getByText("Duplicate");
    let isOpen = false;
    for (let tries = 0; tries < 150 && !isOpen; tries++) {
      const part = 0.2 + tries % 30 * 0.02;
      const x = from.x + (to.x - from.x) * part;
      const y = from.y + (to.y - from.y) * part;
      assert(x > stage.x && y > stage.y);
      await page.mouse.move(x, y);
      await page.evaluate("new Promise((resolve) => setTimeout(resolve, 30))");
      const [body] = await bubble.locator("code").allInnerTexts();
      if (body === undefined) continue;
      assert(body.startsWith("{"));
      await page.mouse.click(x, y);
      isOpen = await menu.waitFor({ timeout: 1000 }).then(
        () => true,
        () => false, // on a busy machine, the message may have moved on
      );
      if (!isOpen) await page.keyboard.press("Escape");
    }
    assert(isOpen, "no message between n0 and n1 could be clicked");
    await playground.button("Play").waitFor();
    await page.keyboard.press("Escape");
    await playground.button("Pause").waitFor();
  },
);

inPage(
  "a leader has a ring for each request that waits",
  async (playground) => {
    const { page } = playground;
    await playground.openEditor();
    await page.getByLabel("Speed").selectOption("1");
    await playground.write(`export function setUp(node, { show }) {
  show(() => ({ role: node.nodeId === "n1" ? "leader" : "follower" }));
  node.on("echo", ({ body }) => ({ echo: body.echo }));
  for (const ms of [500, 600]) node.after(ms, () => node.rpc("nobody", { type: "hi" }, () => {}));
}`);
    await page.locator(".code .state").getByText("running", { exact: true })
      .waitFor();
    await playground.tab("Overview").click();
    await playground.goTo(900);
    await playground.button(/^n1, up, leader/).waitFor();
    const waits = page.getByRole("row", { name: /n1 leader 2 0/ });
    await waits.waitFor();
    const { x, y } = await middleOf(playground, "n1");
    const stage = (await page.locator(".stage").boundingBox())!;
    const { width } = (await playground.node("n1").boundingBox())!;
    /** Counts the rings that cross a line from the node to the right, in the colour of waiting requests. */
    const rings = () =>
      page.evaluate<number>(`new Promise(requestAnimationFrame).then(() => {
        const shown = document.querySelector(".stage canvas");
        const copy = new OffscreenCanvas(shown.width, shown.height);
        const ctx = copy.getContext("2d");
        ctx.drawImage(shown, 0, 0);
        const from = ${Math.round(x - stage.x + width / 2)} + 7;
        const { data } = ctx.getImageData(from, ${
          Math.round(y - stage.y)
        }, 25, 1);
        const isRing = (i) =>
          Math.abs(data[4 * i] - 66) + Math.abs(data[4 * i + 1] - 99) < 60;
        let count = 0;
        for (let i = 1; i < 25; i++) count += isRing(i) && !isRing(i - 1);
        return count;
      })`);
    let count = await rings();
    for (let i = 0; i < 100 && count !== 2; i++) count = await rings(); // nodes move apart
    assertEquals(count, 2);
  },
);

inPage(
  "on a phone, a tap near a message hits the message, and not the line behind it, also if it moves on meanwhile",
  async (playground) => {
    const { page } = playground;
    const session = new SimulatedSession(() => {});
    const ids = ["n0", "n1", "n2", "n3", "n4"];
    const places = new Map<string, Point>();
    for (const id of ids) places.set(id, await middleOf(playground, id));
    const { width } = (await playground.node("n0").boundingBox())!;
    const away = (a: Point, b: Point) => Math.hypot(a.x - b.x, a.y - b.y);
    let tried = 0;
    let { nowMs } = await session.load(RAFT_DEMO, { atMs: 500 }, undefined);
    for (; tried < 3; nowMs += 7) {
      const { flying } = await session.seek({ atMs: Math.round(nowMs) });
      const shown = flying.flatMap((message) => {
        const [from, to] = [places.get(message.src), places.get(message.dest)];
        if (!from || !to) return [];
        const { sentMs, arrivesMs } = message;
        const at = onTheWay(
          towards(from, to, width / 2 + 5),
          towards(to, from, width / 2 + 5),
          (Math.round(nowMs) - sentMs) / (arrivesMs - sentMs),
        );
        return [{ message, at }];
      });
      // A message far from others, and a place on its line, 15 px ahead.
      const found = shown.flatMap(({ message: { src, dest }, at }) => {
        const [from, to] = [places.get(src)!, places.get(dest)!];
        const part = 15 / away(from, to);
        const place = {
          x: at.x + (to.x - from.x) * part,
          y: at.y + (to.y - from.y) * part,
        };
        const isFree =
          [...places.values()].every((node) => away(node, place) > width) &&
          shown.every((one) => one.at === at || away(one.at, place) > 30);
        return isFree ? [{ place, name: `${src} → ${dest}` }] : [];
      })[0];
      if (found === undefined) continue;
      tried++;
      const { place: { x, y }, name } = found;
      await playground.goTo(Math.round(nowMs));
      const menu = page.getByRole("dialog");
      await page.touchscreen.tap(x, y);
      await menu.locator("p").getByText(name).waitFor();
      await page.keyboard.press("Escape");
      await menu.waitFor({ state: "detached" });
      await page.mouse.move(x, y);
      await page.mouse.down();
      await playground.goTo(Math.round(nowMs) + 200);
      await page.mouse.up();
      await menu.locator("p").getByText(name).waitFor();
      await page.keyboard.press("Escape");
    }
  },
  { width: 390, height: 844, hasTouch: true },
);

inPage(
  "a line that was cut stays cut when a node is cut off, or moves to another group",
  async (playground) => {
    const { page } = playground;
    await playground.goTo(800);
    const cuts = async () => {
      const session = new SimulatedSession(() => {});
      const run = await playground.done(await playground.changes().count());
      const { cuts } = await session.load(run, { atMs: 801 }, undefined);
      return cuts.map(({ src, dest }) => `${src} ${dest}`);
    };
    const [a, b] = [
      await middleOf(playground, "n2"),
      await middleOf(playground, "n3"),
    ];
    await page.mouse.click((a.x + b.x) / 2, (a.y + b.y) / 2);
    await page.getByRole("dialog").getByText("Cut", { exact: true }).click();
    await playground.changes().getByText("cut n2 – n3").waitFor();
    await playground.change("n4", "Cut off");
    await playground.changes().nth(2).waitFor();
    assertEquals(await playground.changes().count(), 3);
    const all = await cuts();
    assert(all.includes("n2 n3") && all.includes("n3 n2"), all.join());
    assertEquals(all.length, 2 + 2 * 4);
    await page.getByLabel("Group of n1").selectOption("B");
    await playground.changes().nth(4).waitFor();
    assertEquals((await cuts()).length, 2 + 2 * 2 * 3);
  },
);

inPage(
  "“Undo the last” takes back what the user did last, also an edit and a removal",
  async (playground) => {
    const undo = playground.button(/^(Undo the last|Bring them back)$/);
    const texts = async () =>
      (await playground.changes().allInnerTexts()).join();
    await playground.goTo(2000);
    await playground.change("n4", "Pause");
    await playground.goTo(300);
    await playground.change("n1", "Slow down");
    await playground.goTo(2500);
    await undo.click();
    await playground.changes().getByText("slow n1").waitFor({
      state: "detached",
    });
    assert((await texts()).includes("pause n4"));
    await playground.button("Remove: pause n4").click();
    await playground.changes().first().waitFor({ state: "detached" });
    await undo.click();
    await playground.changes().getByText("pause n4").waitFor();
    await undo.click();
    await undo.waitFor({ state: "detached" });

    // Two quick clicks undo two changes, however long the first one takes.
    await playground.change("n1", "Crash");
    await playground.change("n2", "Crash");
    await playground.goTo(9000);
    await undo.click();
    await undo.click();
    await undo.waitFor({ state: "detached" });
    await playground.done(0);
  },
);

inPage(
  "in a run from a link, “Undo the last” takes back the last change before the current time",
  async (playground) => {
    const changes = playground.changes();
    await changes.getByText("pause n2").waitFor();
    await playground.button("Undo the last").click();
    await changes.getByText("pause n2").waitFor({ state: "detached" });
    await changes.getByText("pause n1").waitFor();
    await changes.getByText("pause n3").waitFor();
  },
  {
    hash: `#${await encodeLink({
      ...RAFT_DEMO,
      options: {
        ...RAFT_DEMO.options,
        interventions: [
          { kind: "pause", node: "n1", atMs: 500 },
          { kind: "pause", node: "n2", atMs: 1000 },
          { kind: "pause", node: "n3", atMs: 2000 },
        ],
      },
    })}@1500`,
  },
);

inPage("a line can be cut with the keyboard", async (playground) => {
  const { page } = playground;
  const menu = page.getByRole("dialog", { name: "Change n0" });
  await playground.node("n0").press("Enter");
  await menu.getByRole("button", { name: "Cut the line to…" }).press("Enter");
  await menu.getByRole("button", { name: "n0 – n1" }).and(
    page.locator(":focus"),
  ).press("ArrowDown");
  await page.keyboard.press("Enter");
  const line = page.getByRole("dialog", { name: "Change n0 – n2" });
  await line.getByRole("button", { name: "Cut", exact: true }).and(
    page.locator(":focus"),
  ).press("Enter");
  await playground.changes().getByText("n0 – n2").waitFor();
});

inPage(
  "nodes that are moved one right after the other are one change, which is undone as one",
  async (playground) => {
    const { page } = playground;
    await playground.goTo(800);
    await page.evaluate(`for (const id of ["n3", "n4"]) {
    const select = document.querySelector('[aria-label="Group of ' + id + '"]');
    select.value = "B";
    select.dispatchEvent(new Event("change", { bubbles: true }));
  }`);
    const shown = playground.changes().filter({ visible: true });
    await shown.getByText("partition: n0, n1, n2 | n3, n4").waitFor();
    assertEquals(await shown.count(), 1);
    await playground.button("Undo the last").click();
    await playground.done(0);
  },
);

inPage(
  "on a phone, the box “nobody” covers no link",
  async (playground) => {
    const box = (await playground.page.locator(".service").boundingBox())!;
    const half = { x: box.width / 2, y: box.height / 2 };
    const centre = { x: box.x + half.x, y: box.y + half.y };
    for (const [a, b] of pairs(["n0", "n1", "n2"])) {
      const from = await middleOf(playground, a);
      const to = await middleOf(playground, b);
      assert(!crossesBox(from, to, { centre, half }), `${a} – ${b}`);
    }
  },
  { hash: "", width: 390, height: 720 },
);

/** The numbers of RPCs that wait at n0 after 1 s, 2 s and so on. */
const PILES = [10, 40, 199, 1000];
const PILES_HASH = `#${await encodeLink({
  ...leak.run,
  source: `export function setUp(node, { show }) {
  show(() => node.pendingCount + " waiting");
  ${
    JSON.stringify(
      PILES,
    )
  }.forEach((count, index) => node.after(1000 * (index + 1), () => {
    while (node.nodeId === "n0" && node.pendingCount < count) {
      node.rpc("nobody", { type: "hello" }, () => {}, { timeoutMs: 60_000 });
    }
  }));
}`,
})}@100..1`;

for (
  const colorScheme of isFirefox
    ? ["light"] as const
    : ["light", "dark"] as const
) {
  inPage(
    `on a phone, 10, 40, 199 and 1,000 waiting RPCs fill ever more of the picture: ${colorScheme}`,
    async (playground) => {
      const { page } = playground;
      /** Waits until the canvas has at least so many painted pixels, and returns their number. */
      const painted = async (least: number) => {
        const count = await page.waitForFunction(`(() => {
          const shown = document.querySelector(".stage canvas");
          const ctx = new OffscreenCanvas(shown.width, shown.height).getContext("2d");
          ctx.drawImage(shown, 0, 0);
          const { data } = ctx.getImageData(0, 0, shown.width, shown.height);
          const count = data.filter((value, i) => i % 4 === 3 && value > 50).length;
          return count >= ${least} && count;
        })()`);
        return Number(await count.jsonValue());
      };
      let area = 1;
      for (const [index, count] of PILES.entries()) {
        await playground.goTo(1000 * (index + 1) + 500);
        await playground.button(`n0, up, ${count} waiting`).waitFor();
        area = await painted(1.15 * area);
      }
      await page.locator(".network .legend").getByText("more requests")
        .waitFor();
    },
    { hash: PILES_HASH, width: 390, height: 720, colorScheme },
  );
}

/** The page of the player that a report embeds. */
import { assertEquals } from "@std/assert";
import type { Frame } from "../../../playground/frame.ts";
import { cutsBetween, sampleNodes } from "../sample_frames.ts";
import { model } from "../state/fake_page.ts";
import { RenderedPage } from "./rendered_page.ts";

// `rendered_page.ts` has loaded its imports with the globals that they need.
const { Replay } = await import("../../../playground/replay/page.tsx");

const NO_FACTS = { hasPeers: false, hasLog: false, senders: {} };
const recorded = (facts: object): Partial<Frame> => ({
  recorded: { ...NO_FACTS, ...facts },
});

const openPlayer = (frame: Partial<Frame>) =>
  RenderedPage.open({ view: Replay, frame });

Deno.test("player: a tab appears only if the recording has something for it", async () => {
  await using page = await openPlayer(recorded({}));
  const tabsWith = async (frame: Partial<Frame>) => {
    await page.show(frame);
    return page.text("[role=tab]");
  };
  assertEquals(await tabsWith({}), "[Messages]");
  assertEquals(await tabsWith(recorded({ hasLog: true })), "[Messages] [Log]");
  assertEquals(
    await tabsWith(recorded({ hasPeers: true })),
    "[Messages] [Diagram]",
  );
  assertEquals(
    await tabsWith({ ...recorded({}), clients: ["c1"] }),
    "[Messages] [Diagram]",
  );
});

Deno.test("player: each tab shows its own view, and an empty log says what it is for", async () => {
  await using page = await openPlayer(
    recorded({ hasPeers: true, hasLog: true }),
  );
  const views = [];
  for (const name of ["Diagram", "Messages", "Log"]) {
    await page.click(name);
    await page.show({}, { log: [], messages: { rows: [], found: 0, all: 0 } });
    views.push([model.tab.value, page.text("[role=tabpanel]")]);
  }
  assertEquals(views, [
    ["diagram", "Time runs downwards, but not to scale. Loading…"],
    ["messages", "Filter<> No messages yet."],
    ["log", "Nothing yet. The nodes' stderr appears here."],
  ]);
});

Deno.test("player: the status line has the notice, or else the end of the recording", async () => {
  await using page = await openPlayer(recorded({}));
  const statusWith = async (notice: typeof model.notice.value) => {
    model.notice.value = notice;
    await page.update();
    const { className, textContent } = page.find(".network > [role=status]");
    return [className, textContent];
  };
  assertEquals(await statusWith(undefined), ["step", ""]);
  assertEquals(await statusWith({ tone: "bad", text: "Broken" }), [
    "step error",
    "Broken",
  ]);
  assertEquals(await statusWith({ tone: "plain", text: "Over", ended: true }), [
    "step",
    "This is the end of the recording.",
  ]);
});

Deno.test("player: the legend lists only the symbols of the current picture", async () => {
  await using page = await openPlayer(recorded({}));
  const legendWith = async (frame: Partial<Frame>) => {
    const plain = { nodes: sampleNodes({}, {}, {}), cuts: [], clients: [] };
    await page.show({ ...recorded({}), ...plain, ...frame });
    return page.lines(".legend");
  };
  assertEquals(
    [
      await legendWith({}),
      await legendWith(recorded({ hasPeers: true })),
      await legendWith({ clients: ["c1"] }),
      await legendWith({ nodes: sampleNodes({ state: "down" }, {}) }),
      await legendWith({ nodes: sampleNodes({ state: "paused" }, {}) }),
      await legendWith({ cuts: cutsBetween("n0", "n1") }),
      await legendWith({ cuts: cutsBetween("n0", "n1", "n2") }),
    ],
    [
      [],
      ["message", "reply"],
      ["client ↔ node"],
      ["down"],
      ["paused"],
      ["┃ cut by a partition"],
      ["┆ partition: clients still reach all nodes"],
    ],
  );
});

Deno.test("player: the network is crowded if its nodes have no room for labels", async () => {
  await using page = await openPlayer(recorded({}));
  assertEquals(page.attributes(".network", "class"), ["network"]);
  await page.show({ nodes: sampleNodes(...Array(80).fill({})) });
  assertEquals(page.attributes(".network", "class"), ["network crowded"]);
});

import { assertEquals } from "@std/assert";
import { borderOn } from "../../../playground/views/message_place.ts";
import { RenderedPage } from "./rendered_page.ts";

Deno.test("borderOn: only a border between a message's two ends counts", () => {
  // The borders are at 100 and 200.
  const areas = [0, 110, 210].map((x) => ({ x, width: 80 }));
  const between = (from: number, to: number) =>
    borderOn({ x: from, y: 0 }, { x: to, y: 0 }, areas);
  assertEquals([between(50, 250), between(250, 150)], [0.25, 0.5]);
  assertEquals([between(120, 180), between(100, 200)], [undefined, undefined]);
});

Deno.test("tabs: a tab keeps the focus only if the keyboard has chosen it", async () => {
  await using page = await RenderedPage.open();
  const keepsFocus = [];
  for (const detail of [0, 1]) {
    const tab = page.find("[role=tab]");
    tab.focus();
    await page.fire(tab, "click", { detail });
    keepsFocus.push(document.activeElement === tab);
  }
  assertEquals(keepsFocus, [true, false]);
});

import { assertEquals } from "@std/assert";
import { startAnimation } from "../../../playground/page/animation.ts";
import { FakeBrowser } from "./fake_browser.ts";

Deno.test("animation: each frame counts the time since the last one, but at most 100 ms", () => {
  using browser = new FakeBrowser();
  const ticks: number[] = [];
  startAnimation((ms) => ticks.push(ms));
  for (const ms of [16, 60_000, 20]) {
    browser.skip(ms);
    browser.animate();
  }
  assertEquals(ticks, [16, 100, 20]);
});

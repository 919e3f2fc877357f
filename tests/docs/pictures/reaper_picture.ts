/** The README's picture: the playground's lesson on pending RPCs. */
import { assert } from "@std/assert";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
// deno-lint-ignore no-import-prefix -- not in deno.json, so that only tasks with a browser download it
import type { Browser, Locator } from "npm:playwright-core@1.66.1";
import { leak } from "../../../playground/lessons/leak.ts";
import { build } from "../../../scripts/playground/build.ts";
import { type Look, openPlayground } from "../../playground/playground.ts";

/** In this window, the picture is about as wide as a README, so its text keeps its size. */
const WINDOW: Look = {
  width: 1220,
  height: 600,
  deviceScaleFactor: 1.5,
  colorScheme: "light",
};
/** By this time the chart shows the leak, and no message covers a label. */
const MOMENT_MS = 4000;

/** A rectangle on the page, in pixels. */
interface Box {
  x: number;
  y: number;
  width: number;
  height: number;
}

async function measure(element: Locator): Promise<Box> {
  const box = await element.boundingBox();
  assert(box, `${element} is not visible`);
  return box;
}

/** Returns a PNG of the lesson's network and of the overview beside it. Builds the playground in `dir`. */
export async function photographReaper(
  browser: Browser,
  dir: string,
): Promise<Uint8Array> {
  const file = pathToFileURL(join(dir, "playground.html"));
  Deno.writeTextFileSync(file, await build());
  const playground = await openPlayground(browser, file, WINDOW);
  const { page } = playground;
  await playground.openLesson(leak.title);
  // The overview names the leak only once the lesson is done.
  await page.locator(".guess button").nth(leak.question.right).click();
  await playground.playUntil(page.locator(".answer"), "1");
  await page.reload(); // removes the fading rings of the last timeouts
  await playground.ready();
  await playground.goTo(MOMENT_MS);
  await page.getByText("Waiting requests: 26 at n0").waitFor();
  await page.locator(".result > p").getByText("n0 leaks").waitFor();

  const network = await measure(page.locator(".stage"));
  const overview = await measure(page.locator(".panel"));
  const left = network.x - 1; // includes the border
  const width = overview.x + overview.width - left;
  const png = await page.screenshot({ clip: { ...overview, x: left, width } });
  await playground.close();
  return png;
}

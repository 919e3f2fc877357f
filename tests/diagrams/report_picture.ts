/** Makes the README's picture: the top of the report that `gyre sim` stores for a faulty node. */
import { assertEquals } from "@std/assert";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
// deno-lint-ignore no-import-prefix -- not in deno.json, so that only this task downloads it
import UPNG from "npm:upng-js@2.1.0";
import { readTask } from "../../scripts/options.ts";
import { hasBrowser, launch } from "../support/browser.ts";
import { outcome } from "../support/outcome.ts";
import { root } from "../support/root.ts";
import { Project } from "../support/project.ts";
import { BUGS, programOf } from "../virtual/bugs/bugs.ts";

const PICTURE = "docs/report.png";
/** This bug has a short timeline and a small diagram. The seed and the date make the run repeat. */
const BUG = BUGS.find(({ name }) => name === "stale-read")!;
const RUN = ["--seed", "1", "--seeds", "1", "--date", "2026-12-01"];
/** The width of the report's text with its margins, in px. */
const WIDTH = 992;
const COLOURS = 128;

const inCheckout = (path: string) => fileURLToPath(new URL(path, root));

/** Lets the bug fail in a directory. Returns the path of its report. */
async function storeReport(dir: string): Promise<string> {
  const { bin, args } = programOf(BUG);
  Deno.copyFileSync(bin, join(dir, "node"));
  const { code, stdout, stderr } = await outcome([
    Deno.execPath(),
    ...["run", "-A", inCheckout("main.ts"), "sim", ...BUG.options],
    ...["--bin", "./node", ...RUN, "--", ...args],
  ], {
    cwd: dir,
    env: { GYRE_INSTALLED: "1" }, // the report then says `gyre`, not the path of this checkout
  });
  assertEquals(code, 1, `the seed must fail:\n${stdout}${stderr}`);
  return join(dir, "store/latest/index.html");
}

/** Reduces a PNG to a few colours, which makes the file much smaller. */
function withPalette(png: Uint8Array): Uint8Array {
  const image = UPNG.decode(png);
  const { width, height } = image;
  return new Uint8Array(
    UPNG.encode(UPNG.toRGBA8(image), width, height, COLOURS),
  );
}

/** Saves a picture of a report, down to the end of its diagram. */
async function photograph(report: string, path: string): Promise<void> {
  const browser = await launch();
  try {
    const page = await browser.newPage({
      viewport: { width: WIDTH, height: 1200 },
    });
    await page.goto(pathToFileURL(report).href);
    const { y, height } = (await page.locator(".wide").boundingBox())!;
    const clip = { x: 0, y: 0, width: WIDTH, height: y + height };
    Deno.writeFileSync(path, withPalette(await page.screenshot({ clip })));
  } finally {
    await browser.close();
  }
}

readTask({
  name: "deno task verify picture",
  does: `makes ${PICTURE} again; needs Go and Chromium`,
  flags: {},
});
if (!hasBrowser) Deno.exit(1);
await using project = new Project();
const report = await storeReport(project.dir);
await photograph(report, inCheckout(PICTURE));
console.log(`${PICTURE}: ${Deno.statSync(inCheckout(PICTURE)).size} bytes`);

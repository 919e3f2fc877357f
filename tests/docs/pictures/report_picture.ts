/** Makes the README's picture: the report on the guide's first failure. */
import { assertEquals } from "@std/assert";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
// deno-lint-ignore no-import-prefix -- not in deno.json, so that only this task downloads it
import UPNG from "npm:upng-js@2.1.0";
import { readTask } from "../../../scripts/options.ts";
import { hasBrowser, launch } from "../../support/browser.ts";
import { outcome } from "../../support/outcome.ts";
import { root } from "../../support/root.ts";
import { Project } from "../../support/project.ts";

const PICTURE = "docs/report.png";
/** The guide's first failure. The seed and the date make the run repeat. */
const RUN = "test 3c --bin . --virtual-time --seed 1 --date 2026-12-01";
const LAPTOP = { width: 1366, height: 768 };
const COLOURS = 128;

const inCheckout = (path: string) => fileURLToPath(new URL(path, root));

/** Lets the guide's node fail in a directory. Returns the path of its report. */
async function storeReport(dir: string): Promise<string> {
  const cwd = join(dir, "broadcast");
  cpSync(inCheckout("examples/broadcast"), cwd, { recursive: true });
  const { code, stdout, stderr } = await outcome([
    Deno.execPath(),
    ...["run", "-A", inCheckout("main.ts"), ...RUN.split(" ")],
  ], {
    cwd,
    env: { GYRE_INSTALLED: "1" }, // the report then says `gyre`, not the path of this checkout
  });
  assertEquals(code, 1, `the seed must fail:\n${stdout}${stderr}`);
  return join(cwd, "store/latest/index.html");
}

/** Reduces a PNG to a few colours, which makes the file much smaller. */
function withPalette(png: Uint8Array): Uint8Array {
  const image = UPNG.decode(png);
  const { width, height } = image;
  return new Uint8Array(
    UPNG.encode(UPNG.toRGBA8(image), width, height, COLOURS),
  );
}

/** Saves a picture of a report's first screen. */
async function photograph(report: string, path: string): Promise<void> {
  const browser = await launch();
  try {
    const page = await browser.newPage({ viewport: LAPTOP });
    await page.goto(pathToFileURL(report).href);
    Deno.writeFileSync(path, withPalette(await page.screenshot()));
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

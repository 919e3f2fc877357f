/** The manual's picture of a failure: the report on the guide's first failure. */
import { assertEquals } from "@std/assert";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
// deno-lint-ignore no-import-prefix -- not in deno.json, so that only tasks with a browser download it
import type { Browser } from "npm:playwright-core@1.66.1";
import { outcome } from "../../support/outcome.ts";
import { root } from "../../support/root.ts";

/** The guide's first failure. The seed and the date make the run repeat. */
const RUN = "test 3c --bin . --virtual-time --seed 1 --date 2026-12-01";
const LAPTOP = { width: 1366, height: 768 };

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

/** Returns a PNG of the report's first screen. Stores the run in `dir`. */
export async function photographReport(
  browser: Browser,
  dir: string,
): Promise<Uint8Array> {
  const report = await storeReport(dir);
  const page = await browser.newPage({ viewport: LAPTOP });
  await page.goto(pathToFileURL(report).href);
  return await page.screenshot();
}

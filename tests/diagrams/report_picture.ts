/** Makes the README's picture: the top of the report that `gyre sim` stores for a faulty node. */
import { assertEquals } from "@std/assert";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { readTask } from "../../scripts/options.ts";
import { hasBrowser, launch } from "../browser.ts";
import { outcome } from "../command.ts";
import { root } from "../process.ts";
import { Project } from "../project.ts";
import { BUGS, programOf } from "../virtual/bugs/bugs.ts";

const PICTURE = "docs/report.png";
/** This bug has a short timeline and a small diagram. The seed and the date make the run repeat. */
const BUG = BUGS.find(({ name }) => name === "stale-read")!;
const RUN = ["--seed", "1", "--seeds", "1", "--date", "2026-12-01"];
/** The width of the report's text with its margins, in px. */
const WIDTH = 992;

const inCheckout = (path: string) => fileURLToPath(new URL(path, root));

/** Lets the bug fail in a directory. Returns the path of its report. */
async function storeReport(dir: string): Promise<string> {
  const { bin, args } = programOf(BUG);
  Deno.copyFileSync(bin, join(dir, "node"));
  const { code, stdout, stderr } = await outcome([
    Deno.execPath(),
    ...["run", "-A", inCheckout("main.ts"), "sim", ...BUG.options],
    ...["--bin", "./node", ...RUN, "--", ...args],
  ], { cwd: dir });
  assertEquals(code, 1, `the seed must fail:\n${stdout}${stderr}`);
  return join(dir, "store/latest/index.html");
}

/** Returns the report's HTML with `gyre` in its command, instead of the path of this checkout. */
function withoutPath(html: string): string {
  return html.replace(/(?<=<p><code>)[^<]* sim /, "gyre sim ");
}

/** Saves a picture of a report, down to the end of its diagram. */
async function photograph(report: string, path: string): Promise<void> {
  const browser = await launch();
  try {
    const page = await browser.newPage({
      viewport: { width: WIDTH, height: 1200 },
    });
    await page.goto(pathToFileURL(report).href);
    // Text in a layer of its own has no coloured edges, which makes the file smaller.
    await page.addStyleTag({ content: "body { will-change: opacity }" });
    const { y, height } = (await page.locator(".wide").boundingBox())!;
    const clip = { x: 0, y: 0, width: WIDTH, height: y + height };
    await page.screenshot({ path, clip });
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
Deno.writeTextFileSync(report, withoutPath(Deno.readTextFileSync(report)));
await photograph(report, inCheckout(PICTURE));
console.log(`${PICTURE}: ${Deno.statSync(inCheckout(PICTURE)).size} bytes`);

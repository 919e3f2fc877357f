/** Tests in pages of one Chromium, each with a new page of the built playground. */
import { pathToFileURL } from "node:url";
// deno-lint-ignore no-import-prefix -- not in deno.json, so that only this task downloads it
import type { Browser, Page } from "npm:playwright-core@1.66.1";
import { readAsset } from "../../lib/tools/process/assets.ts";
import { hasBrowser, isFirefox, launch } from "../support/browser.ts";
import {
  type Look,
  openPlayground,
  type Playground,
  TIMEOUT_MS,
} from "./playground.ts";

/** The playground as `deno task playground` builds it. */
export const html: string = readAsset("playground.html").toString();

/** The file that the pages open. */
export const file: URL = pathToFileURL(
  Deno.makeTempFileSync({ prefix: "gyre-playground-", suffix: ".html" }),
);
Deno.writeTextFileSync(file, html);

/** Chromium, if it is installed. */
export const browser: Browser | undefined = hasBrowser
  ? await launch()
  : undefined;
Deno.test.afterAll(async () => {
  await browser?.close();
  Deno.removeSync(file);
});

function inBrowser(
  name: string,
  fn: () => Promise<void>,
  isPossible = true,
): void {
  Deno.test({
    name,
    ignore: browser === undefined || !isPossible,
    sanitizeOps: false,
    sanitizeResources: false,
    fn,
  });
}

/** Runs a test in a new playground. The page must log no errors and request nothing. */
export function inPage(
  name: string,
  use: (playground: Playground) => Promise<void>,
  { inspectsWorkers, ...look }: Look & { inspectsWorkers?: boolean } = {},
): void {
  // In Firefox, Playwright's taps don't reach the page, its scripts don't reach
  // workers, and motion is always reduced.
  const isPossible = !isFirefox ||
    look.reducedMotion !== "no-preference" && look.hasTouch !== true &&
      !inspectsWorkers;
  inBrowser(name, async () => {
    const playground = await openPlayground(browser!, file, look);
    try {
      await use(playground);
    } catch (cause) {
      const [message] = String(cause).split("\n");
      const seen = await playground.description();
      throw new Error(`${message}\n${seen}`, { cause });
    }
    await playground.close();
  }, isPossible);
}

/** Runs a test in a page with other HTML. The page may log errors. */
export function inAnyPage(
  name: string,
  { html, lacks = "" }: {
    html: string;
    /** A script that removes a feature from the browser. */
    lacks?: string;
  },
  use: (page: Page) => Promise<unknown>,
): void {
  inBrowser(name, async () => {
    const path = Deno.makeTempFileSync({ suffix: ".html" });
    Deno.writeTextFileSync(path, html);
    const page = await browser!.newPage();
    page.setDefaultTimeout(TIMEOUT_MS);
    await page.addInitScript(lacks);
    await page.goto(pathToFileURL(path).href);
    await use(page);
    await page.close();
    Deno.removeSync(path);
  });
}

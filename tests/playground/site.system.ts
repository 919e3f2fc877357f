/** The site of `deno task site`, in a browser. */
import { assert, assertEquals } from "@std/assert";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
// deno-lint-ignore no-import-prefix -- not in deno.json, so that only tests with a browser download it
import type { Page } from "npm:playwright-core@1.66.1";
import { hasBrowser, launch } from "../support/browser.ts";
import { root } from "../support/root.ts";

const PHONE = { width: 390, height: 844 };

const site = Deno.makeTempDirSync({ prefix: "gyre-site-" });
const built = await new Deno.Command(Deno.execPath(), {
  args: ["task", "--quiet", "site", "--output", site],
  cwd: root,
}).output();
const pages = readdirSync(site, { recursive: true, encoding: "utf8" })
  .filter((path) => path.endsWith(".html") && path !== "playground.html");
const browser = hasBrowser ? await launch() : undefined;
Deno.test.afterAll(async () => {
  await browser?.close();
  Deno.removeSync(site, { recursive: true });
});

function onPhone(name: string, use: (page: Page) => Promise<void>): void {
  Deno.test({
    name,
    ignore: browser === undefined,
    sanitizeOps: false,
    sanitizeResources: false,
    fn: async () => use(await browser!.newPage({ viewport: PHONE })),
  });
}

function urlOf(path: string): string {
  return pathToFileURL(join(site, path)).href;
}

Deno.test("the site builds without dead links", () => {
  assert(built.success, new TextDecoder().decode(built.stderr));
  assert(pages.length > 0);
});

onPhone(
  "each page fits a phone, and has its heading as a plain title",
  async (page) => {
    for (const path of pages) {
      await page.goto(urlOf(path));
      const [width, heading] = await page.evaluate<[number, string?]>(
        `[document.documentElement.scrollWidth, document.querySelector("h1")?.textContent]`,
      );
      assert(width <= PHONE.width, `${path} is ${width} px wide`);
      const title = await page.title();
      assert(!title.includes("`"), title);
      if (heading) assertEquals(title, heading);
    }
  },
);

onPhone("the guide's diffs have colours in both themes", async (page) => {
  await page.goto(urlOf("docs/guide.html"));
  const colours = new Set<string>();
  for (const colorScheme of ["light", "dark"] as const) {
    await page.emulateMedia({ colorScheme });
    for (const part of ["pre", ".hljs-addition", ".hljs-deletion"]) {
      colours.add(
        await page.evaluate<string>(
          `getComputedStyle(document.querySelector("${part}")).color`,
        ),
      );
    }
  }
  assertEquals(colours.size, 6, [...colours].join(" "));
});

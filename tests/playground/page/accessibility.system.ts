/** Accessibility, in every state of the page. */
import { assert, assertEquals } from "@std/assert";
import { fileURLToPath } from "node:url";
import { LESSONS } from "../../../playground/lessons/mod.ts";
import { isFirefox } from "../../support/browser.ts";
import { root } from "../../support/root.ts";
import { inPage } from "../in_page.ts";
import type { Playground } from "../playground.ts";
// deno-lint-ignore no-import-prefix -- not in deno.json, so that only this task downloads it
import axe from "npm:axe-core@4.14.2";

const screenshots = new URL("dist/playground/", root);
Deno.mkdirSync(screenshots, { recursive: true });

/** States of the page, and the way to each of them. */
const STATES: Readonly<
  Record<string, (playground: Playground) => Promise<void>>
> = {
  start: (playground) => playground.goTo(1600),
  async menu(playground) {
    await playground.goTo(1600);
    await playground.node("n2").click();
    await playground.page.getByRole("dialog").waitFor();
  },
  async election(playground) {
    await playground.goTo(1600);
    await playground.change("n0", "Crash");
    await playground.goTo(1950);
  },
  async partition(playground) {
    await playground.goTo(1600);
    await playground.change("n0", "Cut off");
    await playground.change("n3", "Cut off");
    await playground.showDetails("n1");
    await playground.goTo(3600);
  },
  async lesson(playground) {
    await playground.openLesson(LESSONS[2]!.title);
    await playground.page.locator(".guess button").last().click();
    await playground.page.getByLabel("Speed").selectOption("1");
    await playground.page.locator(".task .do").click();
    await playground.page.locator(".answer").waitFor();
  },
  async violation(playground) {
    const { page } = playground;
    await playground.button("New run").click();
    await page.getByLabel("Workload").selectOption("g-counter");
    await page.getByLabel("duplication").check();
    await playground.button("Start").click();
    await page.getByLabel("Speed").selectOption("Infinity");
    await page.locator(".story.bad").waitFor();
    await page.locator("summary").first().click();
  },
  async code(playground) {
    await playground.openEditor();
    await playground.write(
      'export function setUp(node) {\n  node.on("echo", ({ body }) => {\n    console.log(body.echo);\n    return { echo: body.absent.echo };\n  });\n}',
    );
    await playground.page.locator(".code .error").waitFor();
  },
  async help(playground) {
    await playground.openEditor("kafka");
    await playground.button("Help").click();
    await playground.page.locator(".guide").waitFor();
  },
  async lessons(playground) {
    await playground.button("Lessons").click();
    await playground.page.locator(".lessons").waitFor();
  },
  async setup(playground) {
    await playground.button("New run").click();
    await playground.page.locator(".setup").waitFor();
  },
  async messages(playground) {
    await playground.goTo(1600);
    await playground.tab("Messages").click();
    await playground.page.getByText(/^\d+ messages$/).waitFor();
    await playground.page.locator("td button").last().click();
    await playground.page.getByLabel("Message", { exact: true }).waitFor();
  },
};
/** Playwright can't choose the colours in Firefox. */
const COLOURS = isFirefox ? ["light"] as const : ["light", "dark"] as const;
const SIZES = [
  { width: 1280, height: 800 },
  { width: 1440, height: 900 },
  { width: 390, height: 844 },
];

for (const [name, reach] of Object.entries(STATES)) {
  inPage(
    `axe finds nothing, and nothing is too wide: ${name}`,
    async (playground) => {
      const { page } = playground;
      await reach(playground);
      await page.evaluate(axe.source);
      for (const { width, height } of SIZES) {
        await page.setViewportSize({ width, height });
        for (const colorScheme of COLOURS) {
          if (!isFirefox) await page.emulateMedia({ colorScheme });
          await page.locator(`:root[data-theme=${colorScheme}]`).waitFor();
          await page.evaluate(
            "new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))",
          );
          const path = new URL(
            `${isFirefox ? "firefox-" : ""}${name}-${colorScheme}-${width}.png`,
            screenshots,
          );
          await page.screenshot({ path: fileURLToPath(path) });
          // The colours are the same at all sizes, and the layout in all colours.
          const isDark = colorScheme === "dark";
          if (width === 1440 || !isFirefox && isDark !== (width === 390)) {
            continue;
          }
          const { violations } = await page.evaluate<axe.AxeResults>(
            `axe.run({ runOnly: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa"] })`,
          );
          const found = violations.map(({ id, nodes }) =>
            `${id}: ${
              nodes.map(({ html, failureSummary }) =>
                `${html} ${failureSummary}`
              ).join("\n")
            }`
          );
          assertEquals(found, [], `${colorScheme}, ${width} px`);
          const wide = await page.evaluate<number>(
            "document.documentElement.scrollWidth",
          );
          assert(wide <= width, `${name}: the page is ${wide} px wide`);
        }
      }
    },
  );
}

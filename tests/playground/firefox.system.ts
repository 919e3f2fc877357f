/** The playground's main paths in Firefox. `BROWSER=firefox deno task verify browser` runs all tests there. */
import { pathToFileURL } from "node:url";
import { FAULT_KINDS } from "../../lib/testing/sim/mod.ts";
import { encodeLink } from "../../lib/testing/sim/link.ts";
import { readAsset } from "../../lib/tools/process/assets.ts";
import { LESSONS } from "../../playground/lessons/mod.ts";
import { createRun } from "../../playground/runs.ts";
import { hasFirefox, launchFirefox } from "../support/browser.ts";
import { assertSameHash, openPlayground } from "./playground.ts";

Deno.test({
  name:
    "in Firefox, too: the Raft demo, a lesson, the user's own node, and a link with the same hash",
  ignore: !hasFirefox(),
  sanitizeOps: false,
  sanitizeResources: false,
  fn: async () => {
    const path = Deno.makeTempFileSync({ suffix: ".html" });
    Deno.writeFileSync(path, readAsset("playground.html"));
    const file = pathToFileURL(path);
    await using browser = await launchFirefox();
    const playground = await openPlayground(browser, file);
    const { page } = playground;

    await playground.button("Play").click();
    await page.getByLabel("Speed").selectOption("0.5");
    await playground.button("Crash the leader.").click();
    await playground.button(/^n[1-4], up, leader · term 2/).waitFor();

    await playground.button("take the first lesson").click();
    await page.locator(".guess button").first().click();
    await playground.button("Drop a request").click();
    await page.getByText(LESSONS[0]!.answer.slice(0, 40)).waitFor();

    await playground.openEditor();
    await playground.write(`export function setUp(node) {
  node.on("echo", ({ body }) => {
    console.log("seen", body.echo);
    return { echo: body.echo.nothing.here };
  });
}`);
    await page.locator(".console").getByText("seen").first().waitFor();
    await page.locator(".code .error").first().waitFor();
    await playground.close();

    const run = createRun("lin-kv", { nodes: 3, faults: FAULT_KINDS });
    const linked = await openPlayground(browser, file, {
      hash: `#${await encodeLink(run)}`,
    });
    await assertSameHash(linked, run);
    await linked.close();
    Deno.removeSync(path);
  },
});

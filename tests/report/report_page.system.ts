/** The report's player in Chromium. `deno task test:playground` runs it. */
import { assert, assertEquals } from "@std/assert";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { buildPlayer } from "../../scripts/playground/player.ts";
import { hasBrowser, launch } from "../support/browser.ts";
import { nodeArguments, startGyreTest } from "../runner/program.ts";

const dist = new URL("../../dist/", import.meta.url);

Deno.test({
  name:
    "the report's player plays all messages without network requests and errors",
  ignore: !hasBrowser,
  fn: async () => {
    Deno.mkdirSync(dist, { recursive: true });
    Deno.writeTextFileSync(new URL("player.txt", dist), await buildPlayer());
    const { child, directory, remove } = startGyreTest([
      ..."-w echo --node-count 2 --rate 20 --time-limit 1".split(" "),
      ...nodeArguments("none"),
    ]);
    await child.output();
    const browser = await launch();
    try {
      const page = await browser.newPage({
        viewport: { width: 1400, height: 1000 },
      });
      const trouble: string[] = [];
      page.on("console", (message) => trouble.push(message.text()));
      page.on("pageerror", (error) => trouble.push(String(error)));
      page.on("request", (request) => {
        const url = request.url();
        if (!/^(file|blob|data|about):/.test(url)) trouble.push(url);
      });
      const report = join(directory, "store/latest/index.html");
      await page.goto(pathToFileURL(report).href);
      const player = page.frameLocator("#player");
      const play = player.getByRole("button", { name: "Play" });
      const bottomOf = async () => {
        const { y, height } = (await play.boundingBox())!;
        const frame = (await page.locator("#player").boundingBox())!;
        return Math.round(frame.y + frame.height - y - height);
      };
      const before = await bottomOf();
      assert(before >= 0 && before < 50, `${before} px`);
      await player.getByLabel("Speed").selectOption("2");
      await play.click();
      await player.getByText("This is the end of the recording.").waitFor();
      assertEquals(await bottomOf(), before);
      await player.getByRole("button", { name: "echo_ok" }).first().click();
      await player.getByLabel("Message", { exact: true })
        .getByText('"type": "echo_ok"').waitFor();
      await player.getByRole("tab", { name: "Log" }).click();
      await player.getByText(/stderr appears here/).waitFor();
      Deno.mkdirSync(new URL("playground/", dist), { recursive: true });
      await page.screenshot({
        path: fileURLToPath(new URL("playground/report.png", dist)),
        fullPage: true,
      });
      assertEquals(trouble, []);
    } finally {
      await browser.close();
      remove();
    }
  },
});

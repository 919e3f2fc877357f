/** The warning about edits that the browser could not store. */
import { assertEquals } from "@std/assert";
import { files, model } from "../state/fake_page.ts";
import { RenderedPage } from "./rendered_page.ts";

Deno.test("code: a warning offers unsaved code as a file, until it is stored", async () => {
  await using page = await RenderedPage.open();
  model.tab.value = "code";
  files.openFile(files.fileFor("echo"));
  page.localStorage.isBlocked = true;
  files.edit("a b");
  await page.update();
  assertEquals(
    ["download", "href"].flatMap((name) => page.attributes(".unsaved a", name)),
    ["My echo node.ts", "data:text/plain;charset=utf-8,a%20b"],
  );
  page.localStorage.isBlocked = false;
  files.edit("a b c");
  await page.update();
  assertEquals(page.lines(".unsaved"), []);
});

/** Storing the files that nodes have written. */
import { assertEquals } from "@std/assert";
import { join } from "node:path";
import { saveNodeFiles } from "../../../../lib/tools/report/store/save.ts";
import { filesLines } from "../../../../lib/tools/report/terminal/details.ts";
import { temporaryFolder, test } from "../../../support/permissions.ts";

test("a node's file that can't be copied is counted, and the others are kept", () => {
  const folder = temporaryFolder();
  const kept = new Map(
    ["x".repeat(1000), "log"].map((name) => [name, Uint8Array.of(65)]),
  );
  const files = saveNodeFiles(folder, { kept, dropped: 0 });
  assertEquals(Deno.readTextFileSync(join(folder, "node-files/log")), "A");
  assertEquals(filesLines({ directory: "", files }), [
    "Kept 1 file of the nodes in node-files",
    "Deleted 1 file of the nodes that can't be copied to node-files",
  ]);
});

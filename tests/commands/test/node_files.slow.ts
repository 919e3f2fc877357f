/** The files that nodes write to their working directory. */
import { assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { FILE_LIMITS } from "../../../lib/tools/process/node_files.ts";
import { everyNth } from "../../support/form.ts";
import { test } from "../../support/permissions.ts";
import { inFolder } from "../../support/commands/folder.ts";
import { gyreIn, nodeWith } from "../../support/commands/repository.ts";

const WRITER = nodeWith("{ echo: 0 }").replace(
  "let count",
  `Deno.mkdirSync("logs", { recursive: true });
Deno.writeTextFileSync("logs/debug.log", "started");
Deno.writeFileSync("big", new Uint8Array(${FILE_LIMITS.bytes}));
Deno.symlinkSync(import.meta.filename, "link" + Deno.pid);
$&`,
);

// Both commands keep the files in `conclude.ts`, so the short form runs only the first.
for (
  const command of everyNth(2, [
    "test 1 --time-limit 0.3",
    "sim 1 --seed 1 --shrink-seconds 0",
  ])
) {
  test({
    name: `gyre ${command} keeps the nodes' files up to the limit, and says so`,
    ignore: Deno.build.os === "windows",
    fn: () =>
      inFolder({ "deno.json": "{}", "echo.js": WRITER }, async (cwd) => {
        const { stdout } = await gyreIn(cwd, command);
        match(
          stdout,
          /^Kept 1 file of the nodes in store\/latest\/node-files\nDeleted 1 file .* 20 MB/m,
        );
        const kept = join(cwd, "store/latest/node-files");
        assertEquals(readdirSync(kept), ["logs"]);
        assertEquals(
          Deno.readTextFileSync(join(kept, "logs/debug.log")),
          "started",
        );
      }),
  });
}

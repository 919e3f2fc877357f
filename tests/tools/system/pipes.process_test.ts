/** The named pipes that a child gets in Node.js. */
import { assertEquals, assertThrows } from "@std/assert";
import { execFileSync } from "node:child_process";
import { constants, openSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { openNamedPipes } from "../../../lib/tools/system/pipes.ts";
import { prependToPath, testInOwnProcess } from "../../support/own_process.ts";
import { temporaryFolder } from "../../support/permissions.ts";

testInOwnProcess(
  import.meta,
  "named pipes that open only in part leave no descriptor behind",
  () => {
    const folder = temporaryFolder();
    const pipe = join(folder, "pipe");
    execFileSync("mkfifo", [pipe]);
    // This stand-in provides only the first of the three pipes.
    const script = `#!/bin/sh\nln -s '${pipe}' "$1"\n`;
    writeFileSync(join(folder, "mkfifo"), script, { mode: 0o755 });
    prependToPath(folder);
    assertEquals(openNamedPipes(), undefined);
    // Opening a pipe for writing fails if nobody has it open for reading.
    assertThrows(() =>
      openSync(pipe, constants.O_WRONLY | constants.O_NONBLOCK)
    );
  },
);

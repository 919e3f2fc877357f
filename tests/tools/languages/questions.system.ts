/** Real interpreters answer the question for their path and their variables. */
import { spawnSync } from "node:child_process";
import { basename, join } from "node:path";
import process from "node:process";
import { assertEquals } from "@std/assert";
import { findProgram } from "../../../lib/tools/process/find_program.ts";
import { askThroughShim } from "../../../lib/tools/process/shims/ask.ts";
import { folderWith, posixTest } from "../../support/languages/fakes.ts";

/** A value with each kind of character that a format could lose. */
const VALUE = "é=1\n 2";

/** The arguments with which each interpreter prints the variable `SET`. */
const PRINTS: Readonly<Record<string, readonly string[]>> = {
  python3: ["-c", "import os; print(os.environ['SET'])"],
  node: ["-p", "process.env.SET"],
  deno: ["eval", "-p", "process.env.SET"],
};

for (const [name, args] of Object.entries(PRINTS)) {
  posixTest(`${name} says which variables its manager has changed`, () => {
    const real = name === "deno" ? process.execPath : findProgram(name);
    const folder = folderWith({
      [`shims/${name}`]: `#!/bin/sh\nexec "$MANAGER/pyenv" exec "${name}" "$@"`,
      "pyenv":
        `#!/bin/sh\nexport SET='${VALUE}' PATH=/usr/bin:/bin; unset GONE; shift 2; exec "${real}" "$@"`,
      // The project's modules must not replace those of the question.
      "os.py": "raise SystemExit(1)",
    });
    const shim = { bin: join(folder, "shims", name), args };
    const env = { MANAGER: folder, GONE: "1" };
    const direct = askThroughShim({ ...shim, env }, folder)!;
    assertEquals(
      [basename(direct.bin), direct.env?.["GONE"]],
      [name, undefined],
    );
    const { stdout } = spawnSync(direct.bin, direct.args, {
      env: direct.env,
      encoding: "utf8",
    });
    assertEquals(stdout, `${VALUE}\n`);
  });
}

import { assertStringIncludes } from "@std/assert";
import { fileURLToPath } from "node:url";
import { outcome } from "./outcome.ts";
import { root } from "./root.ts";
import { succeed } from "./succeed.ts";

/** Checks that an installation of Gyre has the embedded files. Only Python's probe can name this leak's line. */
export async function assertHasProbe(
  gyre: readonly [string, ...string[]],
  cwd: string,
): Promise<void> {
  // A version manager's shim starts slowly in virtual time.
  const python = await succeed([
    "python3",
    "-c",
    "import sys; print(sys.executable)",
  ]);
  const node = fileURLToPath(new URL("tests/smoke/nodes/node.py", root));
  const leaks = "leaks 1 --seed 1 --table-limit 100 --max-seconds 400".split(
    " ",
  );
  const { stdout, stderr } = await outcome(
    [...gyre, ...leaks, "--bin", python.trim(), "--", node, "leak"],
    { cwd },
  );
  assertStringIncludes(stdout, "kept = []", stderr);
}

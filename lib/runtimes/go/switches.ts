/** Adds a chance to switch goroutines before each of the user's locks. In WebAssembly, nothing else preempts them. */
import { existsSync, renameSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { EMBEDDED } from "../../util/embedded.ts";
import type { Source } from "../runtime.ts";
import { workFolder } from "../shared/cache.ts";
import { runTool } from "../shared/toolchain.ts";
import { withOverlay } from "./overlay.ts";
import { MAELSTROM } from "./stacks.ts";

const HOLD = EMBEDDED["go/hold/hold.go"];
const REWRITER = EMBEDDED["go/rewriter/main.go"];

/**
 * Returns the new texts of the files that have locks, by their paths.
 *
 * @param inputs The arguments of `go build` that name the program.
 * @param env The variables for this system, and those for the program's.
 * @throws {BuildFailure}
 */
export async function filesWithSwitches(
  source: Source,
  inputs: readonly string[],
  env: Record<"host" | "target", Record<string, string>>,
): Promise<Map<string, string>> {
  // Only the user's version of Go can read its own compiled packages.
  const folder = workFolder(
    "go",
    await runTool(source, ["go", "version"]) + REWRITER,
  );
  const [main, tool] = [join(folder, "main.go"), join(folder, "rewriter.exe")];
  if (!existsSync(tool)) {
    const draft = `${tool}.${process.pid}`;
    await withOverlay(
      new Map([[main, REWRITER]]),
      (flags) =>
        runTool(source, ["go", "build", ...flags, "-o", draft, main], env.host),
    );
    renameSync(draft, tool);
  }
  const json = await runTool(source, [tool, ...inputs], {
    ...env.target,
    GYRE_HOLD: HOLD.slice(HOLD.indexOf("\n//line ")),
    GYRE_LIBRARY: MAELSTROM.source,
  });
  return new Map(Object.entries(JSON.parse(json)));
}

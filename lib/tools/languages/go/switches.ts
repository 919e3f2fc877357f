/**
 * Rewrites the user's Go files to add code at each lock. The code either lets
 * another goroutine run first, or records the locks that a call leaves held.
 * The rewriter is a Go program in `embedded/rewriter/`.
 */
import { existsSync, renameSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { EMBEDDED } from "../../../util/embedded.ts";
import type { Source } from "../runtime.ts";
import { workFolder } from "../shared/cache.ts";
import { runTool } from "../shared/toolchain.ts";
import { withOverlay } from "./overlay.ts";
import { MAELSTROM } from "./stacks.ts";

/**
 * The code that each mode adds: "hold" may delay a goroutine, and "held"
 * records locks.
 */
const CODE = {
  hold: EMBEDDED["go/hold/hold.go"],
  held: EMBEDDED["go/held/held.go"],
};
const REWRITER = [
  EMBEDDED["go/rewriter/main.go"],
  EMBEDDED["go/rewriter/held.go"],
];

/**
 * Adds a chance to switch goroutines before each lock. In WebAssembly, nothing
 * else preempts them. The chance comes before the whole statement, so a race
 * within `n.Store(n.Load() + 1)` is missed. Downloaded modules get no switches.
 */
export const filesWithSwitches = rewrite.bind(null, "hold");
/** Records the locks that calls leave held. */
export const filesWithHeldLocks = rewrite.bind(null, "held");

/**
 * Returns the new texts of the files that have locks, by their paths.
 *
 * @param inputs The arguments of `go build` that name the program.
 * @param env The variables for this system, and those for the system that the
 * program is built for.
 * @throws {BuildFailure}
 */
async function rewrite(
  mode: keyof typeof CODE,
  source: Source,
  inputs: readonly string[],
  env: Record<"host" | "target", Record<string, string>>,
): Promise<Map<string, string>> {
  const tool = await buildRewriter(source, env.host);
  // The code that is added to a package starts after the header of its file.
  const code = CODE[mode].slice(CODE[mode].indexOf("\n//line "));
  const json = await runTool(source, [tool, mode, ...inputs], {
    ...env.target,
    GYRE_CODE: code,
    GYRE_LIBRARY: MAELSTROM.source,
  });
  return new Map(Object.entries(JSON.parse(json)));
}

/**
 * Returns the path of the rewriter. It is built once for each version of Go, as it
 * must read that version's compiled packages.
 */
async function buildRewriter(
  source: Source,
  env: Record<string, string>,
): Promise<string> {
  const version = await runTool(source, ["go", "version"]);
  const folder = workFolder("go", version + REWRITER.join());
  const tool = join(folder, "rewriter.exe");
  if (existsSync(tool)) return tool;
  // Another command must not start a tool that is only partly written.
  const draft = `${tool}.${process.pid}`;
  const files = new Map(
    REWRITER.map((text, i) => [join(folder, `${i}.go`), text]),
  );
  await withOverlay(
    files,
    (flags) =>
      runTool(
        source,
        ["go", "build", ...flags, "-o", draft, ...files.keys()],
        env,
      ),
  );
  renameSync(draft, tool);
  return tool;
}

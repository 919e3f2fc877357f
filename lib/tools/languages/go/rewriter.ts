/**
 * Rewrites the user's Go files to add line counters, or code at each lock. The
 * rewriter is a Go program in `embedded/rewriter/`.
 */
import { existsSync, renameSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { EMBEDDED } from "../../util/embedded.ts";
import type { Source } from "../runtime.ts";
import { workFolder } from "../shared/cache.ts";
import { runTool } from "../shared/toolchain.ts";
import { withOverlay } from "./overlay.ts";
import { MAELSTROM } from "./stacks.ts";

/** The variables that build for this system, and those that build the program. */
type Platforms = Record<"host" | "target", Record<string, string>>;

/**
 * The rewriter's modes, each with the Go file from which it adds code.
 *
 * - "count" gives each line a counter.
 * - "switch" adds a chance to switch goroutines before each lock. In WebAssembly,
 *   nothing else preempts them. The chance comes before the whole statement, so
 *   a race within `n.Store(n.Load() + 1)` is missed.
 * - "record" records the locks that calls leave held.
 */
const TEMPLATES = {
  count: EMBEDDED["go/count/count.go"],
  switch: EMBEDDED["go/hold/hold.go"],
  record: EMBEDDED["go/held/held.go"],
};
const REWRITER = [
  EMBEDDED["go/rewriter/main.go"],
  EMBEDDED["go/rewriter/count.go"],
  EMBEDDED["go/rewriter/held.go"],
];

/**
 * Returns the new texts of the user's files, by their paths. All lines keep
 * their numbers. Downloaded modules stay as they are.
 *
 * @param inputs The arguments of `go build` that name the program.
 * @throws {BuildFailure}
 */
export async function rewrite(
  mode: keyof typeof TEMPLATES,
  source: Source,
  inputs: readonly string[],
  env: Platforms,
): Promise<Map<string, string>> {
  const tool = await buildRewriter(source, env.host);
  // The code joins the user's package, so it omits the template's own package clause.
  const template = TEMPLATES[mode];
  const code = template.slice(template.indexOf("\n//line "));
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

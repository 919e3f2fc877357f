/** Explains why Go's race detector is missing. Except on macOS, it needs cgo, which needs a C compiler. */
import type { Source } from "../runtime.ts";
import { ProgramError } from "../shared/program_errors.ts";
import { runTool } from "../shared/toolchain.ts";

const SETTINGS = ["CC", "CGO_ENABLED", "GOHOSTOS"] as const;

type Settings = Record<typeof SETTINGS[number], string>;

/**
 * Inspects Go's settings and the C compiler, and returns advice on getting the
 * race detector.
 */
export async function adviseOnRaces(source: Source): Promise<string> {
  const json = await runTool(source, ["go", "env", "-json", ...SETTINGS]);
  const settings: Settings = JSON.parse(json);
  // The command may have arguments.
  const [compiler = ""] = settings.CC.split(" ");
  // Only a `ProgramError` shows that the compiler is missing. It may just reject the flag.
  const hasCompiler = await runTool(source, [compiler, "--version"]).then(
    () => true,
    (error) => !(error instanceof ProgramError),
  );
  return raceAdvice(settings, hasCompiler);
}

/** Chooses the advice for given settings. */
export function raceAdvice(
  { CGO_ENABLED, GOHOSTOS }: Omit<Settings, "CC">,
  hasCompiler: boolean,
): string {
  if (GOHOSTOS === "darwin" || (CGO_ENABLED === "1" && hasCompiler)) {
    return "the race detector doesn't build on this machine";
  }
  // Go turns cgo off by itself if it finds no compiler, so the user may not have set the variable.
  const step = hasCompiler
    ? "set CGO_ENABLED=1"
    : "install a C compiler such as gcc, and don't set CGO_ENABLED=0";
  return `the race detector needs cgo: ${step}`;
}

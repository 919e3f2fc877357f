/** Lists the modules that a build must include although no import names them. */
import { COMMANDS } from "../lib/commands/commands.ts";
import { EXPORTS } from "../lib/tools/util/installation.ts";

/** The modules that the commands load by computed names, as paths in `lib/` without extension. */
export const ENTRIES: readonly string[] = [
  ...Object.keys(COMMANDS).map((name) => `commands/${name}/main`),
  "commands/sim/cli",
  "commands/table/worker",
  "commands/picking/stated/shell_words",
  "tools/report/terminal/unexpected_error",
  "tools/report/pages/formatter",
  "tools/report/terminal/safe_console",
  "tools/runner/fail_fast/worker",
  "tools/search/programs/worker",
  "tools/modules/translate",
  "tools/search/nodes/worker",
  "tools/process/wasi/worker",
  ...Object.values(EXPORTS),
];

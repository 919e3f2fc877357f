/** Lists the modules that a build must include although no import names them. */
import { COMMANDS } from "../lib/commands/commands.ts";
import { EXPORTS } from "../lib/util/installation.ts";

/** The modules that the commands load by computed names, as paths in `lib/` without extension. */
export const ENTRIES: readonly string[] = [
  ...Object.keys(COMMANDS).map((name) => `commands/${name}`),
  "commands/challenges/worker",
  "commands/challenges/stated/shell_words",
  "report/terminal/unexpected_error",
  "report/pages/formatter",
  "report/terminal/safe_console",
  "runner/fail_fast/worker",
  "search/programs/worker",
  "search/nodes/translate",
  "search/nodes/worker",
  "process/wasi/worker",
  ...Object.values(EXPORTS),
];

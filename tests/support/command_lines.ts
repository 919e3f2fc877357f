/** The tables of all commands and nodes of `gyre`. */
import { ASK } from "../../lib/commands/ask/main.ts";
import type { COMMANDS } from "../../lib/commands/shared/commands.ts";
import { HELP as LEAKS } from "../../lib/commands/leaks/main.ts";
import { HELP as NEW } from "../../lib/commands/new/main.ts";
import { SUBCOMMANDS } from "../../lib/commands/shared/nodes.ts";
import { HELP as PLAYGROUND } from "../../lib/commands/playground/main.ts";
import { HELP as REPLAY } from "../../lib/commands/replay/main.ts";
import { HELP as SERVE } from "../../lib/commands/serve/main.ts";
import { HELP as SHOW } from "../../lib/commands/show/main.ts";
import { SIM } from "../../lib/commands/sim/flags.ts";
import { STATUS } from "../../lib/commands/status/main.ts";
import { TEST } from "../../lib/commands/shared/test_options/flags.ts";
import { UP } from "../../lib/commands/up/main.ts";
import { describeProgram } from "../../lib/core/stdio/program_help.ts";
import type { CommandLine } from "../../lib/util/command_line.ts";

export const COMMAND_LINES: Readonly<Record<string, CommandLine>> = {
  test: TEST,
  sim: SIM,
  leaks: LEAKS,
  show: SHOW,
  replay: REPLAY,
  serve: SERVE,
  new: NEW,
  playground: PLAYGROUND,
  up: UP,
  ask: ASK,
  status: STATUS,
} satisfies Record<keyof typeof COMMANDS, CommandLine>;

/** Returns the table of a workload's node, or of `gyre` itself. */
export function nodeLine(named?: string): CommandLine {
  return describeProgram({
    name: "gyre",
    version: "0",
    workloads: SUBCOMMANDS,
    workloadArgument: named,
    workload: SUBCOMMANDS[named ?? "callbacks"]!,
  });
}

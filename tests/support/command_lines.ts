/** The tables of all commands and nodes of `gyre`. */
import { ASK } from "../../lib/commands/ask/flags.ts";
import { LEAKS } from "../../lib/commands/leaks/flags.ts";
import { NEW } from "../../lib/commands/new/flags.ts";
import { PLAYGROUND } from "../../lib/commands/playground/flags.ts";
import { REPLAY } from "../../lib/commands/replay/flags.ts";
import { SERVE } from "../../lib/commands/serve/flags.ts";
import type { COMMANDS } from "../../lib/commands/commands.ts";
import { SUBCOMMANDS } from "../../lib/commands/nodes.ts";
import { TEST } from "../../lib/commands/test_options/flags.ts";
import { SHOW } from "../../lib/commands/show/flags.ts";
import { SIM } from "../../lib/commands/sim/flags.ts";
import { STATUS } from "../../lib/commands/status/flags.ts";
import { UP } from "../../lib/commands/up/flags.ts";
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

/**
 * The entry point of a worker thread that runs rows of a table, one at a time.
 */
import { joinParent } from "../../../tools/process/worker_thread.ts";
import { runOf } from "../../../tools/report/terminal/command_result.ts";
import type { Flags } from "../../../util/command_line.ts";
import { stringifyExact } from "../../../util/exact_json.ts";
import { LEAKS_COMMAND } from "../../leaks/main.ts";
import { TEST_COMMAND } from "../../test/main.ts";
import { attempt } from "../challenges/attempt.ts";
import type { ChallengeCommand } from "../challenges/command.ts";
import type { Order, Report } from "./row_threads.ts";

type Command = Pick<ChallengeCommand<Flags, unknown>, "line" | "run">;

/** `gyre sim` is missing, because its tasks need the whole machine. */
const COMMANDS: readonly Command[] = [TEST_COMMAND, LEAKS_COMMAND];

const interruption = new AbortController();

const say = joinParent<Order, Report>(async (order) => {
  if (order === "interrupt") return interruption.abort();
  const command = COMMANDS.find(({ line }) => line.name === order.command)!;
  const result = await attempt(command, order.task, {
    signal: interruption.signal,
    isRow: true,
    core: order.core,
    note: (note) => say({ note }),
    progress: (progress) => say({ progress }),
    started: () => say({ started: true }),
  });
  const run = runOf(result);
  const json = run && stringifyExact(run.json);
  if (run) run.json = {};
  say({ result, json });
});

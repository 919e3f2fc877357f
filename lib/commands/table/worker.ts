/**
 * The entry point of a worker thread that runs rows of a table, one at a time.
 */
import { joinParent } from "../../tools/process/worker_thread.ts";
import type { Flags } from "../../util/command_line.ts";
import { LEAKS_COMMAND } from "../leaks/main.ts";
import { TEST_COMMAND } from "../test/main.ts";
import { attempt } from "../challenges/attempt.ts";
import type { ChallengeCommand } from "../challenges/command.ts";
import { type Order, packResult, type Report } from "./row_threads.ts";

type Command = Pick<ChallengeCommand<Flags, unknown>, "line" | "run">;

/** `gyre sim` is missing, because its tasks need the whole machine. */
const COMMANDS: readonly Command[] = [TEST_COMMAND, LEAKS_COMMAND];

const interruption = new AbortController();

const report = joinParent<Order, Report>(async (order) => {
  if (order === "interrupt") return interruption.abort();
  const command = COMMANDS.find(({ line }) => line.name === order.command);
  if (!command) throw new Error(`${order.command} can't run in a thread`);
  const result = await attempt(command, order.task, {
    signal: interruption.signal,
    isRow: true,
    core: order.core,
    note: (note) => report({ note }),
    progress: (progress) => report({ progress }),
    started: () => report({ started: true }),
  });
  report(packResult(result));
});

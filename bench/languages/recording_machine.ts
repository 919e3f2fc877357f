/**
 * Stands in for `open_machine.ts` inside the measured Gyre, and records each run.
 * Gyre's own store won't do: it keeps no messages of `leaks`, of a repeat, or of the
 * seeds that pass.
 */
import type { Machine } from "../../lib/tools/process/machine.ts";
import * as original from "../../lib/tools/process/open_machine.ts";
import { childrenCpuMs, processCpuMs } from "../cpu.ts";
import {
  type Feed,
  isForClient,
  type RecordedRun,
  RUNS_VARIABLE,
} from "./recorded_run.ts";

export * from "../../lib/tools/process/open_machine.ts";

const usedCpuMs = (): number => processCpuMs() + childrenCpuMs();

/** Opens a machine that appends a {@linkcode RecordedRun} to a file when it closes. */
export async function openMachine(
  options: original.MachineOptions,
): Promise<Machine> {
  const openedAtMs = usedCpuMs();
  const machine = await original.openMachine(options);
  const feeds: Feed[] = [];
  let isRepeat = false;
  return {
    ...machine,
    async start(program) {
      const feed: Feed = { lines: [], replies: 0 };
      feeds.push(feed);
      isRepeat ||= program.reports !== undefined;
      const process = await machine.start({
        ...program,
        onLine(line) {
          if (isForClient(line)) feed.replies++;
          program.onLine(line);
        },
      });
      const send = process.send.bind(process);
      process.send = (line) => {
        feed.lines.push(line);
        send(line);
      };
      return process;
    },
    close() {
      machine.close();
      const run: RecordedRun = {
        feeds,
        isRepeat,
        openedAtMs,
        closedAtMs: usedCpuMs(),
      };
      Deno.writeTextFileSync(
        Deno.env.get(RUNS_VARIABLE)!,
        `${JSON.stringify(run)}\n`,
        { append: true },
      );
    },
  };
}

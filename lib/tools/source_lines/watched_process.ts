/**
 * Starts a node's process with an observer, which records stacks and counts
 * lines. It makes sure that the process reports its observations before it is
 * ended.
 */
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { END_FILE, WATCHING_FILE } from "../languages/shared/observer.ts";
import { delegateTo } from "../process/delegate.ts";
import type {
  Machine,
  NodeProcess,
  ProcessOptions,
} from "../process/machine.ts";
import { parseStacks, type Stacks } from "../runner/threads/stacks.ts";

/** An observer gets this long for its report, in ms. JavaScript in an endless loop never writes one. */
const REPORT_MS = 4000;

/**
 * Starts a process that is asked for its report before it is stopped or killed. The request
 * is a file, which needs neither signals nor a list of processes.
 *
 * @param options.reports The folder through which Gyre and the observer exchange files.
 * @param onUnobserved Called if the node sends a message although no observer has started.
 */
export async function startInRealTime(
  machine: Machine,
  options: ProcessOptions & { reports: string },
  onUnobserved: () => void,
): Promise<NodeProcess> {
  let hasSent = false;
  let isKilled = false;
  let reporting: Promise<void> | undefined;
  const process = await machine.start({
    ...options,
    onLine(line) {
      if (!hasSent && !isObserved(options.reports)) onUnobserved();
      hasSent = true;
      // Once its report is due, the node counts as ended, so its messages are
      // dropped.
      if (!reporting) options.onLine(line);
    },
    // The process kills its children after it has exited. Those may have
    // observers too, which then get time to report.
    kill,
  });

  function reportOnce(): Promise<void> {
    return reporting ??= askForReport(process, options.reports);
  }

  /** The first kill waits for the report. A second one doesn't. */
  function kill(): void {
    if (isKilled) return process.signal("SIGKILL");
    isKilled = true;
    reportOnce().then(() => process.signal("SIGKILL"));
  }

  return delegateTo(process, {
    send(line) {
      options.beforeRun?.();
      process.send(line);
    },
    signal: (name) => name === "SIGKILL" ? kill() : process.signal(name),
    dumpStacks: reportOnce, // the report contains the stacks
    stop: () => reportOnce().then(() => process.stop()),
  });
}

/** Whether an observer has announced itself in its folder for reports. */
function isObserved(reports: string): boolean {
  return existsSync(join(reports, WATCHING_FILE));
}

/** Asks an observer for its report. Resolves when the process has ended, or the time for the report is up. */
function askForReport(
  process: NodeProcess,
  reports: string,
): Promise<void> {
  return new Promise((resolve) => {
    // Without an observer, there is no report to wait for.
    const limitMs = isObserved(reports) ? REPORT_MS : 0;
    const timer = setTimeout(resolve, limitMs);
    // An observer ends its process after the report.
    process.exited.then(() => {
      clearTimeout(timer);
      resolve();
    });
    writeFileSync(join(reports, END_FILE), "");
    // A paused node couldn't report.
    process.signal("SIGCONT");
  });
}

/**
 * Starts a process in virtual time whose runtime prints its stacks before it is
 * stopped. Unless the test itself has asked for them, they stay out of its log
 * and its result.
 */
export async function startWithStacks(
  machine: Machine,
  options: ProcessOptions,
  onStacks: (stacks: Stacks | undefined) => void,
): Promise<NodeProcess> {
  const dump: string[] = [];
  // The side that has first asked for the stacks, if any has.
  let askedBy: "test" | "observer" | undefined;
  const process = await machine.start({
    ...options,
    onStackRequest() {
      askedBy ??= "test";
    },
    onLog(line) {
      if (askedBy) dump.push(line);
      if (askedBy !== "observer") options.onLog?.(line);
    },
    onLoop() {
      if (askedBy !== "observer") options.onLoop?.();
    },
  });
  return delegateTo(process, {
    async stop() {
      if (!askedBy) {
        askedBy = "observer";
        await process.dumpStacks?.();
      }
      onStacks(parseStacks(options.node ?? "", dump));
      return process.stop();
    },
  });
}

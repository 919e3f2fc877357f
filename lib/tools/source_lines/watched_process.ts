/** Starts one process of a repeat, and makes sure that it reports before it ends. */
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type {
  Machine,
  NodeProcess,
  ProcessOptions,
} from "../process/machine.ts";
import { type Stacks, stacksIn } from "../runner/threads/stacks.ts";
import { END_FILE, WATCHING_FILE } from "../languages/shared/observer.ts";

/** An observer gets this long for its report, in ms. JavaScript in an endless loop never writes one. */
const REPORT_MS = 4000;

/**
 * Asks for the report through a file, which needs neither signals nor a list of processes.
 *
 * @param onUnobserved Called if the node sends a message although no observer has started.
 */
export async function startInRealTime(
  machine: Machine,
  options: ProcessOptions & { reports: string },
  onUnobserved: () => void,
): Promise<NodeProcess> {
  const isObserved = () => existsSync(join(options.reports, WATCHING_FILE));
  let hasSent = false;
  let ending: Promise<void> | undefined;
  const process = await machine.start({
    ...options,
    onLine(line) {
      if (!hasSent && !isObserved()) onUnobserved();
      hasSent = true;
      // A node that has been killed only lives on for its report.
      if (!ending) options.onLine(line);
    },
  });
  const signal = process.signal.bind(process);
  const stop = process.stop.bind(process);
  const report = () =>
    ending ??= new Promise((resolve) => {
      const timer = setTimeout(resolve, isObserved() ? REPORT_MS : 0);
      process.exited.then(() => resolve(clearTimeout(timer)));
      writeFileSync(join(options.reports, END_FILE), "");
      signal("SIGCONT");
    });
  let isKilled = false;
  process.signal = (name) => {
    if (name !== "SIGKILL" || isKilled) return signal(name);
    isKilled = true;
    report().then(() => signal(name));
  };
  process.dumpStacks = report;
  process.stop = () => report().then(() => stop());
  return process;
}

/** Reads the stacks that the runtime prints at the end. Unless the test has asked for them, they stay out of its result. */
export async function startWithStacks(
  machine: Machine,
  options: ProcessOptions,
  onStacks: (stacks: Stacks | undefined) => void,
): Promise<NodeProcess> {
  const dump: string[] = [];
  let askedBy: "test" | "observer" | undefined;
  const process = await machine.start({
    ...options,
    onLog(line) {
      if (askedBy) dump.push(line);
      if (askedBy !== "observer") options.onLog?.(line);
    },
    onLoop: () => askedBy !== "observer" && options.onLoop?.(),
  });
  const dumpStacks = process.dumpStacks?.bind(process);
  const stop = process.stop.bind(process);
  process.dumpStacks = (...args) => {
    askedBy ??= "test";
    return dumpStacks?.(...args);
  };
  process.stop = async () => {
    if (!askedBy) {
      askedBy = "observer";
      await dumpStacks?.();
    }
    onStacks(stacksIn(options.node ?? "", dump));
    return stop();
  };
  return process;
}

/**
 * Calls the methods of a user's workload. Whatever goes wrong in a call becomes a
 * `WorkloadError`, so that nothing blames the tested program for it.
 */
import { createContext, Script } from "node:vm";
import type { Invoke } from "../../testing/sim/isolate_workload.ts";
import { errorText } from "./own_frames.ts";
import { WorkloadError } from "./workload_error.ts";
import { checkResult } from "./workload_types.ts";

/** The time limit of a check, unless a search needs a lower one, in ms. */
export const CHECK_LIMIT_MS = 20_000;
/** The time limit of the methods that don't read the whole history, in ms. */
const STEP_LIMIT_MS = 3000;
/** The methods that read the whole history. */
const CHECKS: readonly string[] = [
  "check",
  "checkForHints",
  "checkStored",
  "final",
  "latencies",
];

/** Only `node:vm` can end an endless loop without ending its thread. */
let sandbox: { script: Script; context: { call?: () => unknown } } | undefined;

/** Returns the function that makes the calls of one workload. */
export function createGuard(checkLimitMs: number): Invoke {
  return (name, call) => {
    const limitMs = CHECKS.includes(name)
      ? checkLimitMs
      : Math.min(checkLimitMs, STEP_LIMIT_MS);
    const { random } = Math;
    const { log } = console;
    Math.random = refuseRandom;
    console.log = console.error; // stdout may be for `--json`
    try {
      const result = callWithin(limitMs, call);
      checkResult(name, result);
      return result;
    } catch (error) {
      throw new WorkloadError(describeError(error, name, limitMs));
    } finally {
      Math.random = random;
      console.log = log;
    }
  };
}

function callWithin<Result>(limitMs: number, call: () => Result): Result {
  sandbox ??= { script: new Script("call()"), context: createContext({}) };
  const { script, context } = sandbox;
  context.call = call;
  return script.runInContext(context, {
    timeout: Math.ceil(limitMs),
    displayErrors: false,
  });
}

/** Otherwise a seed would not repeat its run, and Gyre would suspect the program. */
function refuseRandom(): never {
  throw new Error(
    "Math.random() makes a run unrepeatable: use the argument 'random' of 'generate'",
  );
}

function describeError(error: unknown, name: string, limitMs: number): string {
  // In Deno, the error of a timeout is no instance of this context's `Error`.
  if (Object(error).code !== "ERR_SCRIPT_EXECUTION_TIMEOUT") {
    const verb = name === "workload" ? "is wrong" : "failed";
    return `'${name}' ${verb}: ${errorText(error)}`;
  }
  const seconds = Number((limitMs / 1000).toFixed(1));
  return `'${name}' was stopped after ${seconds} s. Look for an endless loop in it, or make it faster`;
}

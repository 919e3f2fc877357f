/**
 * Calls the methods of a user's workload. Whatever goes wrong in a call becomes a
 * `WorkloadError`, so that nothing blames the tested program for it.
 */
import { createContext, Script } from "node:vm";
import type { Invoke } from "../../testing/sim/isolate_workload.ts";
import { errorText } from "./own_frames.ts";
import { RunningMethod } from "./running_method.ts";
import { stoppedError, WorkloadError } from "./workload_error.ts";
import { checkResult } from "./workload_types.ts";

/** The time limit of a call outside a search's workers, in ms. */
const CALL_LIMIT_MS = 20_000;

/** Only `node:vm` can end an endless loop without ending its thread. */
let sandbox: { script: Script; context: { call?: () => unknown } } | undefined;

/** It is set in a worker that a search watches. */
let runningMethod: RunningMethod | undefined;

/**
 * Leaves it to the search to end this worker if a call never ends. A time limit costs up
 * to 170 µs for each call, which would slow down the search.
 *
 * @returns The memory from which the search can read the running method.
 */
export function leaveLimitToSearch(): SharedArrayBuffer {
  runningMethod = new RunningMethod();
  return runningMethod.memory;
}

/** Returns the function that makes the calls of one workload. */
export function createGuard(limitMs: number = CALL_LIMIT_MS): Invoke {
  return (name, call) => {
    const { random } = Math;
    const { log } = console;
    Math.random = refuseRandom;
    console.log = console.error; // stdout may be for `--json`
    try {
      const result = runningMethod
        ? runningMethod.during(name, call)
        : callWithin(limitMs, call);
      checkResult(name, result);
      return result;
    } catch (error) {
      // In Deno, the error of a timeout is no instance of this context's `Error`.
      if (Object(error).code === "ERR_SCRIPT_EXECUTION_TIMEOUT") {
        throw stoppedError(name, limitMs / 1000);
      }
      const verb = name === "workload" ? "is wrong" : "failed";
      throw new WorkloadError(`'${name}' ${verb}: ${errorText(error)}`);
    } finally {
      Math.random = random;
      console.log = log;
    }
  };
}

function callWithin<Result>(timeout: number, call: () => Result): Result {
  sandbox ??= { script: new Script("call()"), context: createContext({}) };
  const { script, context } = sandbox;
  context.call = call;
  return script.runInContext(context, { timeout, displayErrors: false });
}

/** Otherwise a seed would not repeat its run, and Gyre would suspect the program. */
function refuseRandom(): never {
  throw new Error(
    "Math.random() makes a run unrepeatable: use the argument 'random' of 'generate'",
  );
}

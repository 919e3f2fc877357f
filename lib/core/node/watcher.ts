/**
 * Tells a tool such as `gyre test` where the user's code has registered a handler, and where it has
 * started an RPC or a timer. The tool sets a global variable before the node is created. Without
 * it, the node's parts stay as they are.
 */
import type { RpcError } from "../../util/errors.ts";
import { copyIfFrozen } from "../../util/shut_down.ts";
import type { RpcCallback } from "../rpc/pending_rpcs.ts";
import type { RpcOptions } from "./call_options.ts";
import type { Handlers } from "./handlers.ts";
import type { Rpcs } from "./rpcs.ts";
import type { Timers } from "./timers.ts";

/** The key of the watcher on `globalThis`. Tools of other versions use it, too, so neither it nor its type may change. */
export const WATCHER: unique symbol = Symbol.for("gyre.watcher");
/** The key under which an operation's options carry its start to all of its RPCs. */
const START = Symbol("start");

/** @typeParam Calls The tool's own representation of a call stack. */
export interface Watcher<Calls = unknown> {
  /** Captures the current call stack. */
  calls(): Calls;
  /** Called during the registration of a handler. */
  handles(type: string): void;
  /** The call stack that started the timer, RPC or operation whose code runs now. The node sets it. */
  startedBy?: Calls | undefined;
}

/** The call stack that started some work, in the tool's form and as the stack of an error. */
interface CallSite {
  calls: unknown;
  error: Error;
}

type OptionsWithCallSite = RpcOptions & { [START]?: CallSite };

/**
 * Makes a node's parts report to the watcher, if there is one. It wraps their methods,
 * so that a node without a watcher pays nothing for each RPC.
 */
export function reportToWatcher(
  handlers: Handlers,
  rpcs: Rpcs,
  timers: Timers,
): void {
  const watcher = currentWatcher();
  if (watcher === undefined) return;
  watchHandlers(watcher, handlers);
  watchTimers(watcher, timers);
  watchRpcs(watcher, rpcs);
}

function watchHandlers(watcher: Watcher, handlers: Handlers): void {
  const setHandler = handlers.set.bind(handlers);
  handlers.set = (type, handler, options) => {
    setHandler(type, handler, options);
    watcher.handles(type);
  };
}

function watchTimers(watcher: Watcher, timers: Timers): void {
  for (const name of ["every", "after"] as const) {
    const setTimer = timers[name].bind(timers);
    timers[name] = (ms, fn) => {
      const calls = watcher.calls();
      return setTimer(ms, () => runOnBehalfOf(watcher, calls, fn));
    };
  }
}

function watchRpcs(watcher: Watcher, rpcs: Rpcs): void {
  const startRpc = rpcs.start.bind(rpcs);
  rpcs.start = (dest, body, options: OptionsWithCallSite, callback) => {
    const operationStart = options[START];
    const start = operationStart ?? captureCallSite(watcher);
    const watched = watchCallback(watcher, start, callback);
    const send = () => startRpc(dest, body, options, watched);
    const startedBy = operationStart?.calls ?? watcher.startedBy;
    return runOnBehalfOf(watcher, startedBy, send);
  };
}

function watchCallback(
  watcher: Watcher,
  start: CallSite,
  callback: RpcCallback,
): RpcCallback {
  return (error, reply) => {
    const located = error ? withStackOf(start, error) : undefined;
    return runOnBehalfOf(watcher, start.calls, () => callback(located, reply));
  };
}

/** Runs a function while `watcher.startedBy` is the given call stack. */
function runOnBehalfOf<T>(watcher: Watcher, calls: unknown, run: () => T): T {
  const outer = watcher.startedBy;
  watcher.startedBy = calls;
  try {
    return run();
  } finally {
    watcher.startedBy = outer;
  }
}

/**
 * Adds the current call stack to the options of an operation such as `kv.update`,
 * which sends RPCs after the user's call has returned.
 */
export function withCallSite<T extends RpcOptions>(options: T): T {
  const watcher = currentWatcher();
  return watcher ? { [START]: captureCallSite(watcher), ...options } : options;
}

function currentWatcher(): Watcher | undefined {
  return (globalThis as { [WATCHER]?: Watcher })[WATCHER];
}

function captureCallSite(watcher: Watcher): CallSite {
  return { calls: watcher.calls(), error: new Error() };
}

/**
 * Gives an error the stack of its RPC's start. Its own stack shows only the reaper,
 * or the arrival of the reply.
 */
function withStackOf(start: CallSite, shared: RpcError): RpcError {
  const error = copyIfFrozen(shared);
  const [_title, ...frames] = String(start.error.stack).split("\n");
  error.stack = [String(error), ...frames].join("\n");
  return error;
}

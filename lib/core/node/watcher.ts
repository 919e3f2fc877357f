/**
 * Tells a tool such as `gyre test` where the user's code registers handlers and
 * starts RPCs and timers. The tool installs a watcher on `globalThis` before the
 * node is created. Without a watcher, the node is not instrumented.
 */
import type { RpcError } from "../../util/errors.ts";
import { copyIfFrozen } from "../../util/shut_down.ts";
import type { RpcCallback } from "../rpc/pending_rpcs.ts";
import type { RpcOptions } from "./call_options.ts";
import type { Handlers } from "./handlers.ts";
import type { Rpcs } from "./rpcs.ts";
import type { Timers } from "./timers.ts";

/**
 * The key of the watcher on `globalThis`. The tool and the node may use different
 * versions of Gyre, so this key and the `Watcher` interface must stay stable.
 */
export const WATCHER: unique symbol = Symbol.for("gyre.watcher");
/**
 * The options key that passes the call site of an operation, such as `kv.update`,
 * to its RPCs.
 */
const CALL_SITE = Symbol("start");

/**
 * The hooks through which a tool traces a node's work to the user's code.
 *
 * @typeParam Calls The tool's own representation of a call stack.
 */
export interface Watcher<Calls = unknown> {
  /** Captures the current call stack. */
  calls(): Calls;
  /** Called during the registration of a handler. */
  handles(type: string): void;
  /**
   * The call stack that started the timer, RPC or operation that is currently
   * running. Set by the node.
   */
  startedBy?: Calls | undefined;
}

/**
 * The call stack that started some work, in the tool's form and as the stack of
 * an error.
 */
interface CallSite {
  calls: unknown;
  error: Error;
}

type OptionsWithCallSite = RpcOptions & { [CALL_SITE]?: CallSite };

/**
 * Makes a node's parts report to the watcher, if there is one. It wraps their methods,
 * so that a node without a watcher pays nothing for each RPC.
 */
export function attachWatcher(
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
    const operationSite = options[CALL_SITE];
    const callSite = operationSite ?? captureCallSite(watcher);
    const watched = watchCallback(watcher, callSite, callback);
    const send = () => startRpc(dest, body, options, watched);
    // An operation may send after the user's call has left the stack, so it supplies
    // its own call site. A direct RPC leaves `startedBy` unchanged.
    const startedBy = operationSite?.calls ?? watcher.startedBy;
    return runOnBehalfOf(watcher, startedBy, send);
  };
}

function watchCallback(
  watcher: Watcher,
  callSite: CallSite,
  callback: RpcCallback,
): RpcCallback {
  return (error, reply) => {
    const errorWithStack = error ? withStackOf(callSite, error) : undefined;
    return runOnBehalfOf(
      watcher,
      callSite.calls,
      () => callback(errorWithStack, reply),
    );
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
 * which sends RPCs after the user's call has returned. If the options already have
 * the call site of an outer operation, it is kept. Without a watcher, nothing is added.
 */
export function withCallSite<T extends RpcOptions>(options: T): T {
  const watcher = currentWatcher();
  return watcher
    ? { [CALL_SITE]: captureCallSite(watcher), ...options }
    : options;
}

function currentWatcher(): Watcher | undefined {
  return (globalThis as { [WATCHER]?: Watcher })[WATCHER];
}

function captureCallSite(watcher: Watcher): CallSite {
  return { calls: watcher.calls(), error: new Error() };
}

/**
 * Replaces an error's stack trace with the RPC's call site, because the original
 * trace shows only library code. A frozen error is shared, so it is copied first.
 */
function withStackOf(callSite: CallSite, original: RpcError): RpcError {
  const error = copyIfFrozen(original);
  const [_header, ...frames] = String(callSite.error.stack).split("\n");
  error.stack = [String(error), ...frames].join("\n");
  return error;
}

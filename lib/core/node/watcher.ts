/**
 * Tells a tool such as `gyre test` where the user's code has registered a handler, and where it has
 * started an RPC or a timer. The tool sets a global variable before the node is created. Without
 * it, the node's parts stay as they are.
 */
import type { RpcError } from "../../util/errors.ts";
import { own } from "../../util/shut_down.ts";
import type { RpcOptions } from "./call_options.ts";
import type { Handlers } from "./handlers.ts";
import type { Rpcs } from "./rpcs.ts";
import type { Timers } from "./timers.ts";

/** The key of that variable. Tools of other versions use it, too, so neither it nor its type may change. */
export const WATCHER: unique symbol = Symbol.for("gyre.watcher");
/** The key under which an operation's options carry its start to all of its RPCs. */
const START = Symbol("start");

export interface Watcher<Calls = unknown> {
  /** Captures the present calls. */
  calls(): Calls;
  /** Called during the registration of a handler. */
  handles(type: string): void;
  /** The calls that have started the timer, the RPC or the operation whose code runs now. The node sets it. */
  startedBy?: Calls | undefined;
}

/** The calls that have started some work, in the tool's form and as the stack of an error. */
interface Start {
  calls: unknown;
  error: Error;
}

type Started = RpcOptions & { [START]?: Start };

/** Makes a node's parts report to the watcher, if there is one. */
export function reportToWatcher(
  handlers: Handlers,
  rpcs: Rpcs,
  timers: Timers,
): void {
  const watcher = currentWatcher();
  if (watcher === undefined) return;
  const within = <T>(calls: unknown, run: () => T): T => {
    const outer = watcher.startedBy;
    watcher.startedBy = calls;
    try {
      return run();
    } finally {
      watcher.startedBy = outer;
    }
  };
  const setHandler = handlers.set.bind(handlers);
  handlers.set = (type, handler, options) => {
    setHandler(type, handler, options);
    watcher.handles(type);
  };
  for (const name of ["every", "after"] as const) {
    const setTimer = timers[name].bind(timers);
    timers[name] = (ms, fn) => {
      const calls = watcher.calls();
      return setTimer(ms, () => within(calls, fn));
    };
  }
  const startRpc = rpcs.start.bind(rpcs);
  rpcs.start = (dest, body, options: Started, callback) => {
    const start = options[START] ?? startIn(watcher);
    return within(
      options[START]?.calls ?? watcher.startedBy,
      () =>
        startRpc(
          dest,
          body,
          options,
          (error, reply) =>
            within(start.calls, () =>
              error
                ? callback(withStackOf(start, error), undefined)
                : callback(undefined, reply!)),
        ),
    );
  };
}

/** Marks the options of an operation that sends RPCs after the user's call has returned. */
export function startedHere<T extends RpcOptions>(options: T): T {
  const watcher = currentWatcher();
  return watcher ? { [START]: startIn(watcher), ...options } : options;
}

function currentWatcher(): Watcher | undefined {
  return (globalThis as { [WATCHER]?: Watcher })[WATCHER];
}

function startIn(watcher: Watcher): Start {
  return { calls: watcher.calls(), error: new Error() };
}

/** An RPC's error arises in the reaper or at a reply, so its own stack says nothing. */
function withStackOf(start: Start, shared: RpcError): RpcError {
  const error = own(shared);
  error.stack = String(start.error.stack).replace(/.*/, () => `${error}`);
  return error;
}

/** Notices that the program ends itself: with an exit, an uncaught error or an unhandled rejection. */
const { setImmediate } = require("node:timers");
const { after, guarded, isDeno, stackIndex } = require("./stacks.cjs");

/** For each promise: the stack that created it, the promise that it waits for, and the wait after which it was settled. */
const histories = new WeakMap();

function watchPromises() {
  let resumed;
  require("node:v8").promiseHooks?.createHook({
    init: guarded((promise, parent) => {
      histories.set(promise, { stack: stackIndex(), parent });
    }),
    before: (promise) => resumed = histories.get(promise),
    after: () => resumed = undefined,
    settled: guarded((promise) => histories.get(promise).lastWait = resumed),
  });
}

/** Returns the stack that created a promise, and that of the `await` which has passed a rejection on to it. */
function describeRejection(promise) {
  const { stack, lastWait } = histories.get(promise) ?? {};
  const state = require("node:util").inspect(lastWait?.parent, { depth: 0 });
  const isPassedOn = /^Promise \{\s*<rejected>/.test(state);
  return { created: stack, awaited: isPassedOn ? lastWait.stack : undefined };
}

/** A listener for `unhandledRejection` would keep Node.js alive, so this only watches the event. */
function onUnhandled(listener) {
  if (isDeno) {
    addEventListener("unhandledrejection", ({ promise }) => listener(promise));
    return;
  }
  after(process, "emit", (isHandled, event, _reason, promise) => {
    if (event === "unhandledRejection" && !isHandled) listener(promise);
  });
}

/**
 * Calls `save` with the fields for a report whenever the program may be about to end.
 * Watching promises is slow, so it needs a node that `hasCrashed` in the failed run.
 */
function watchEnds(save, hasCrashed) {
  let rejection;
  const onExit = guarded(() => save({ exit: stackIndex(), rejection }));
  if (isDeno) addEventListener("unload", onExit);
  else after(process, "emit", (_, event) => event === "exit" && onExit());
  if (!hasCrashed) return;
  // After an uncaught error, Deno has no event for its exit.
  if (isDeno) addEventListener("error", guarded(() => save({})));
  watchPromises();
  onUnhandled(guarded((promise) => {
    rejection = describeRejection(promise);
    if (isDeno) save({ rejection });
    // If this runs, a listener of the program has handled the rejection.
    setImmediate(() => rejection = undefined);
  }));
}

module.exports = { watchEnds };

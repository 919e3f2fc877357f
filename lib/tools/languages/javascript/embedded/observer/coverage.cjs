/**
 * Reads V8's counters, and notes where errors have cut a block short. The counters have no times,
 * so they are read between callbacks, for one period of Gyre's clock after another.
 */
const fs = require("node:fs");
const { onPause, post } = require("./inspector.cjs");
const { guarded, isDeno, ownPath } = require("./stacks.cjs");
const { hasSent } = require("./writes.cjs");

/**
 * A reading takes 0.4 ms. So only the first periods, which cover the set-up, are single moments.
 * Each later one may be longer than the last, up to a limit.
 */
const PERIODS = { exact: 30, growthMs: 0.5, maxMs: 100 };
/** A pause at an error takes 1 ms. After this many, the places of errors count as unknown. */
const MAX_PAUSES = 200;

const periods = [];
/** The times of the first and the last callback since the counters were read. */
let firstMs, lastMs;
/** The positions of the calls that an error has left, or `undefined` if they are unknown. */
let cuts;

function endPeriod() {
  const { result } = post("Profiler.takePreciseCoverage");
  const scripts = result.filter(({ url }) => ownPath(url));
  const times = firstMs === undefined ? undefined : [firstMs, lastMs];
  // Text needs less memory, so the program collects less garbage.
  periods.push(JSON.stringify({ times, scripts }));
}

/** A process without messages is still starting, or is a launcher such as npm. */
function longestPeriodMs(hasSent) {
  const { exact, growthMs, maxMs } = PERIODS;
  const grownMs = Math.max(0, periods.length - exact) * growthMs;
  return hasSent ? Math.min(grownMs, maxMs) : maxMs;
}

/** Reading the file is a system call that takes no virtual time. */
function watchClock(path) {
  const { readSync } = fs;
  const fd = fs.openSync(path);
  const clock = new Float64Array(1);
  const bytes = new Uint8Array(clock.buffer);
  function readClock() {
    readSync(fd, bytes, 0, bytes.length, 0);
    return clock[0];
  }
  function beforeCallback() {
    if (firstMs === undefined) return;
    const nowMs = readClock();
    if (nowMs - firstMs > longestPeriodMs(hasSent())) {
      endPeriod();
      firstMs = nowMs;
    }
    lastMs = nowMs;
  }
  beforeEachCallback(guarded(beforeCallback));
  // If a hook is missing, this stays undone, and the periods have no times.
  firstMs = lastMs = readClock();
}

function beforeEachCallback(listener) {
  require("node:async_hooks").createHook({ before: listener }).enable();
  if (!isDeno) return;
  // In Deno, that hook leaves out promises, and the input of Node's streams.
  require("node:v8").promiseHooks.onBefore(listener);
  const { prototype } = require("node:stream").Readable;
  const { push } = prototype;
  prototype.push = function (...args) {
    listener();
    return push.apply(this, args);
  };
}

function watchErrors() {
  let pauses = 0;
  cuts = [];
  onPause(({ callFrames }) => {
    cuts?.push(callFrames.map(({ location }) => location));
    if (++pauses < MAX_PAUSES) return;
    cuts = undefined;
    post("Debugger.setPauseOnExceptions", { state: "none" });
  });
  post("Debugger.setPauseOnExceptions", { state: "all" });
}

/** Starts the counters. Returns a function that returns the coverage for a report. */
function watchCoverage(clockPath) {
  // A reading would reset the counters of the user's own coverage tool.
  if (!isDeno && process.env.NODE_V8_COVERAGE) return () => undefined;
  post("Profiler.enable");
  post("Profiler.startPreciseCoverage", { callCount: true, detailed: true });
  guarded(watchClock)(clockPath);
  // Deno can't resume from a pause in its own thread, and the user's debugger must keep its pauses.
  if (!isDeno && !require("node:inspector").url()) watchErrors();
  return () => {
    // At an exit, this pause adds the calls that never return.
    // deno-lint-ignore no-debugger
    if (cuts) debugger;
    endPeriod();
    return { periods: periods.map((text) => JSON.parse(text)), cuts };
  };
}

module.exports = { watchCoverage };

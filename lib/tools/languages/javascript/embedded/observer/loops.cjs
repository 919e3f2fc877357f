/**
 * Finds an endless loop. No signal handler can run during one, so a conditional breakpoint
 * in each loop reports it in advance. The report is withdrawn if the loop ends after all.
 */
const { setImmediate } = require("node:timers");
const { LINE_BREAK, onScript, post } = require("./inspector.cjs");
const { guarded, stackIndex } = require("./stacks.cjs");

const LOOP =
  /(?<=(?:^|[;{}):]|else)[ \t]*)(?:(while|for) ?(?=\()|do ?(?=\{))/gm;
/** A loop is suspect after this many rounds in one turn of the event loop. */
const SUSPECT_ROUNDS = 200;
/** A breakpoint takes 0.2 ms, so it is removed for good after about this many rounds. */
const MAX_ROUNDS = 10_000;

/** The breakpoints' conditions call these. */
const listeners = [];
/** The stack of each suspect loop. */
const suspects = new Map();

/** Returns a function that removes the breakpoint. */
function setBreakpoint({ scriptId, code }, offset, listener) {
  const lines = code.slice(0, offset).split(LINE_BREAK);
  const { breakpointId } = post("Debugger.setBreakpoint", {
    location: {
      scriptId,
      lineNumber: lines.length - 1,
      columnNumber: lines.at(-1).length,
    },
    condition: `__gyreListeners[${listeners.push(guarded(listener)) - 1}]()`,
  }) ?? {};
  return () => post("Debugger.removeBreakpoint", { breakpointId });
}

/** Returns the offset after the brackets that open next, or after the statement. */
function endOf(code, start, last) {
  let depth = 0;
  for (const { 0: sign, index } of code.slice(start).matchAll(/[(){};]/g)) {
    if (sign !== ";") depth += "({".includes(sign) ? 1 : -1;
    if (depth < 0) return start + index;
    if (depth === 0 && last.includes(sign)) return start + index + 1;
  }
  return code.length;
}

/** Returns the offsets at which the program may leave a loop. */
function exitsOf(code, body) {
  const end = endOf(code, body, "};");
  const jumps = code.slice(body, end).matchAll(
    /\/\/.*|\b(return|throw|yield)\b/g,
  );
  return [
    end,
    ...[...jumps].flatMap((jump) => jump[1] ? body + jump.index : []),
  ];
}

function watchLoop(script, { 1: keyword, index }, report) {
  const body = keyword ? endOf(script.code, index, ")") : index;
  // The head of a `for` may run only once.
  const watch = () =>
    setBreakpoint(script, keyword === "for" ? body : index, onRound);
  let remove = watch();
  let [rounds, total] = [0, 0];
  function onRound() {
    // Most loops are short, and need not add a turn to the event loop.
    if (++rounds === SUSPECT_ROUNDS / 2) setImmediate(guarded(onNextTurn));
    if (rounds !== SUSPECT_ROUNDS) return;
    remove();
    const removers = exitsOf(script.code, body).map((exit) =>
      setBreakpoint(script, exit, onEnd)
    );
    remove = () => removers.forEach((one) => one());
    suspects.set(watch, stackIndex());
    report();
  }
  function onEnd() {
    remove();
    if (suspects.delete(watch)) report();
  }
  function onNextTurn() {
    onEnd();
    total += rounds;
    rounds = 0;
    if (total < MAX_ROUNDS) remove = watch();
  }
}

/** Calls `save` with the stack of the latest suspect, or with `undefined`, whenever that changes. */
function watchLoops(save) {
  Object.defineProperty(globalThis, "__gyreListeners", { value: listeners });
  const report = () => save([...suspects.values()].at(-1));
  onScript((scriptId, code) => {
    for (const loop of code.matchAll(LOOP)) {
      watchLoop({ scriptId, code }, loop, report);
    }
  });
}

module.exports = { watchLoops };

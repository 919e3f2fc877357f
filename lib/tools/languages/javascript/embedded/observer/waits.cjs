/** Finds the places at which the program waits for a promise, and those of unanswered requests among them. */
const { promiseHooks } = require("node:v8");
const { after, guarded, stackIndex, stacks } = require("./stacks.cjs");

const { parse } = JSON;
/** The stack and the request of each `await` or `then` that has not continued. */
const pending = new Map();
/** The places that have also waited without a request, as input loops and workers do. */
const idle = new Set();
/** The client's request that was parsed in this turn of the event loop, and that of the running continuation. */
let parsed, inherited;

const placeOf = (stack) => String(stacks[stack][0]);

/** Returns the stacks of all waits, and of those for a request to which none of the writes replies. */
function waits(writes) {
  const answered = new Set();
  writes.map(([, text]) => text).join("").split("\n").forEach(
    guarded((line) => {
      const { dest, body } = parse(line);
      answered.add(`${dest} ${body.in_reply_to}`);
    }),
  );
  const all = [...pending.values()];
  const open = all.filter(({ request }) => request && !answered.has(request));
  return {
    parked: all.map(({ stack }) => stack),
    waiting: [...new Set(open.map(({ stack }) => stack))].filter((stack) =>
      !idle.has(placeOf(stack))
    ),
  };
}

function watchWaits() {
  after(JSON, "parse", (message) => {
    if (!/^c\d+$/.test(message?.src)) return;
    parsed = `${message.src} ${message.body.msg_id}`;
    // This runs after all microtasks, through which a stream may pass the request on.
    queueMicrotask(() => process.nextTick(() => parsed = undefined));
  });
  promiseHooks?.createHook({
    init: guarded((promise, parent) => {
      if (!parent) return;
      const [stack, request] = [stackIndex(), parsed ?? inherited];
      pending.set(promise, { stack, request });
      if (!request) idle.add(placeOf(stack));
    }),
    before(promise) {
      inherited = pending.get(promise)?.request;
      pending.delete(promise);
    },
    after: () => inherited = undefined,
    settled: (promise) => pending.delete(promise),
  });
  return waits;
}

module.exports = { watchWaits };

/** Finds the places at which the handlers of unanswered requests wait for a promise. */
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

/** Returns the stacks that wait for a request to which none of the writes replies. */
function waiting(writes) {
  const answered = new Set();
  writes.map(([, text]) => text).join("").split("\n").forEach(
    guarded((line) => {
      const { dest, body } = parse(line);
      answered.add(`${dest} ${body.in_reply_to}`);
    }),
  );
  const open = [...pending.values()].filter(({ request }) =>
    !answered.has(request)
  );
  return [...new Set(open.map(({ stack }) => stack))].filter((stack) =>
    !idle.has(placeOf(stack))
  );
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
      if (request) pending.set(promise, { stack, request });
      else idle.add(placeOf(stack));
    }),
    before(promise) {
      inherited = pending.get(promise)?.request;
      pending.delete(promise);
    },
    after: () => inherited = undefined,
    settled: (promise) => pending.delete(promise),
  });
  return waiting;
}

module.exports = { watchWaits };

/** Facts about counted messages: refused calls, deliveries, locks and backlogs. */
import { type Facts, labels, says } from "../fact.ts";
import {
  arrival,
  carries,
  copiesAmong,
  hasArrived,
  isBetweenNodes,
  isLost,
  isOk,
  isStore,
  leavesOf,
  marked,
  missingValue,
  openAt,
  operation,
  sent,
  stepsOf,
} from "../queries.ts";
import type { Message, Run } from "../run.ts";
import { isAt, json, namesError } from "../texts.ts";

const isRefused = ({ reply }: Message): boolean => reply?.body.type === "error";
const toCount = (text: string): number => Number(text.replaceAll(",", ""));

function countArrivals(copies: readonly Message[], untilMs = Infinity): number {
  return copies.flatMap(({ arrived }) => arrived).filter((ms) => ms <= untilMs)
    .length;
}

/** Returns a node's last marked reply to a read. */
function wrongReply(run: Run, node: string): Message | undefined {
  return marked(run).filter(({ src, request }) =>
    src === node && request?.op !== undefined && request.body.type === "read"
  ).sort((a, b) => a.m - b.m).at(-1);
}

/** Returns the peers' messages of one type that were sent to a node before its wrong reply. */
function inputsOf(run: Run, dest: string, type: string): Message[] {
  const reply = wrongReply(run, dest);
  if (!reply) return [];
  return sent(run, { dest, type }).filter((one) =>
    isBetweenNodes(one) && one.m < reply.m
  );
}

/** Whether a `cas` was sent while a transaction was open, and its key has the number of one of its steps. */
function mayLockFor(call: Message, op: string, run: Run): boolean {
  const numbers: string[] = json(call.body.key).match(/\d+/g) ?? [];
  return isStore(call.dest) && call.body.type === "cas" &&
    openAt(call, run).some((one) =>
      one.op === +op &&
      stepsOf(one).some(([, key]) => numbers.includes(`${key}`))
    );
}

export const COUNTS = {
  "refused-calls": {
    fact:
      "The service answered so many calls of that type, so many of them with an error, and a marked one got that error.",
    checks: [
      says(
        '{store} refused <the only|all {all}|{some} of {answered}> "{type}" call[s], [for example ]with {error}',
        (run, { store, all, some, answered, type, error }) => {
          const calls = sent(run, { dest: store, type })
            .filter(({ reply }) => reply);
          const refused = calls.filter(isRefused);
          const hasError = ({ reply }: Message) =>
            namesError(error, reply) ||
            (error.endsWith("…") &&
              `error ${reply?.body.code} (${reply?.body.text}`
                .startsWith(error.slice(0, -1)));
          return calls.length === toCount(answered || all || "1") &&
            refused.length === toCount(some || all || "1") &&
            refused.some(hasError);
        },
      ),
    ],
  },
  "refused-call": {
    fact: "The service refused this call, and so many of its type.",
    checks: [
      labels(
        "<refused|one of {all} refused calls>",
        (call, run, { all }) =>
          isRefused(call) &&
          sent(run, { dest: call.dest, type: `${call.body.type}` })
            .filter(isRefused).length === toCount(all || "1"),
      ),
    ],
  },
  "deliveries": {
    fact:
      'The peers sent so many messages before the wrong reply, with these fates. "Different" counts equal messages of a sender once, or those with one id.',
    checks: [
      says(
        'the only "{type}" message to {dest} {fate}',
        (run, { type, dest, fate }) => {
          const [copies, other] = copiesAmong(inputsOf(run, dest, type));
          if (!copies || other) return false;
          return copies.every(isLost)
            ? fate === "never arrived"
            : fate === "arrived more than once" && countArrivals(copies) > 1;
        },
      ),
      says(
        'of {total} [{unit} ]"{type}" messages to {dest}, <all arrived|{lost} never arrived>[, and {again} arrived more than once][. {unconfirmed} arrived, but <its reply was|their replies were> lost]',
        (run, { total, unit, type, dest, lost, again, unconfirmed }) => {
          const inputs = inputsOf(run, dest, type);
          const byId = Map.groupBy(
            inputs,
            (one) => `${one.src} ${one.body.msg_id}`,
          );
          const groupings = unit === "different"
            ? [copiesAmong(inputs), [...byId.values()]]
            : [inputs.map((one) => [one])];
          const untilMs = wrongReply(run, dest)?.t;
          return groupings.some((groups) => {
            const has = (text: string, test: (copies: Message[]) => boolean) =>
              groups.filter(test).length === toCount(text);
            return has(total, () => true) &&
              has(lost, (copies) => copies.every(isLost)) &&
              has(again, (copies) => countArrivals(copies, untilMs) > 1) &&
              (!unconfirmed ||
                has(unconfirmed, ([one]) => !!one?.reply && isLost(one.reply)));
          });
        },
      ),
    ],
  },
  "arrived-again": {
    fact:
      "This message, or equal ones of its sender, arrived so often before the wrong reply.",
    checks: [
      labels("arrived <twice|{count} times>", (message, run, { count }) => {
        const inputs = inputsOf(run, message.dest, `${message.body.type}`);
        const equal = copiesAmong(inputs).find((all) => all.includes(message));
        return equal &&
          [equal, [message]].some((copies) =>
            countArrivals(copies, wrongReply(run, message.dest)?.t) ===
            Number(count || 2)
          );
      }),
    ],
  },
  "stored-in-vain": {
    fact:
      "The store accepted this write of a value from that operation, which was open, and then got an error.",
    checks: [
      labels("stored, but operation {op} then failed", (call, run, { op }) => {
        const request = operation(run, op);
        if (!request?.reply || !isRefused(request)) return false;
        const stored = leavesOf(call.plain.to ?? call.plain.value);
        const values = [request.body.msg, ...stepsOf(request).map((s) => s[2])];
        return isStore(call.dest) && isOk(call) && request.m < call.m &&
          call.m < request.reply.m &&
          values.some((value) => stored.includes(value));
      }),
    ],
  },
  "lock": {
    fact:
      "This `cas` names a key of that open transaction, and succeeded or failed as the label says.",
    except: "that no other transaction sent it",
    checks: [
      labels(
        "taken for operation {op}",
        (call, run, { op }) => isOk(call) && mayLockFor(call, op, run),
      ),
      labels(
        "wanted by operation {op}",
        (call, run, { op }) => isRefused(call) && mayLockFor(call, op, run),
      ),
    ],
  },
  "lock-cycle": {
    fact:
      "A marked `cas` took each key while its holder was open. After both, each key was refused twice while the other transaction was open.",
    checks: [
      says(
        "two operations seem to wait for each other in {store}: {op} holds {key}, {op2} holds {key2}, and each keeps asking for the other's key",
        (run, { store, op, key, op2, key2 }) => {
          const callsFor = (calls: Message[], name: string, index: string) =>
            calls.filter((call) =>
              call.dest === store && json(call.body.key) === name &&
              mayLockFor(call, index, run)
            );
          const bothTaken = Math.max(
            callsFor(marked(run), key, op).find(isOk)?.m ?? Infinity,
            callsFor(marked(run), key2, op2).find(isOk)?.m ?? Infinity,
          );
          const refused = run.messages.slice(bothTaken).filter(isRefused);
          return callsFor(refused, key, op2).length > 1 &&
            callsFor(refused, key2, op).length > 1;
        },
      ),
    ],
  },
  "sent-late": {
    fact:
      "This is the first message on its link with that value. Its sender got the value then, before a client added the missing one, which it lacks.",
    checks: [
      labels(
        "sent late: {src} got {value} at {time} s",
        (call, run, { src, value, time }) => {
          const withValue = run.messages.filter((one) => carries(one, value));
          const [input] = withValue
            .filter((one) => one.dest === src && hasArrived(one))
            .sort((a, b) => arrival(a) - arrival(b));
          const first = withValue.find((one) =>
            one.src === src && one.dest === call.dest
          );
          const missing = missingValue(run);
          const addition = run.operations.find((one) => carries(one, missing));
          return first === call && isAt(time, input) &&
            !carries(call, missing) && arrival(input) <= (addition?.t ?? NaN);
        },
      ),
    ],
  },
} satisfies Facts;

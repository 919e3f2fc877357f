/** Facts about a value or an amount that did not reach a node. */
import { isRounded } from "../../stored_run.ts";
import { type Facts, labels, says } from "../fact.ts";
import {
  arrival,
  asked,
  carries,
  copiesAmong,
  crashAt,
  hasArrived,
  isBetweenNodes,
  isClient,
  isLost,
  isOk,
  isUnanswered,
  marked,
  missingValue,
  openAt,
  operations,
  REACTION_MS,
  sent,
  sumOf,
  TIMEOUT_MS,
  valuesIn,
} from "../queries.ts";
import type { Message, Run } from "../run.ts";
import { isAt, itemsOf, json, namesLoss } from "../texts.ts";

function carriersTo(run: Run, dest: string, value: string): Message[] {
  return sent(run, { dest }).filter((one) => carries(one, value));
}

function firstArrival(run: Run, node: string, value: string): number {
  return Math.min(...carriersTo(run, node, value).map(arrival));
}

/** Returns a node's last reply to a read that lacks a value. */
function replyWithout(
  run: Run,
  node: string,
  value: string,
): Message | undefined {
  return sent(run, { src: node, type: "read_ok" }).findLast((one) =>
    isClient(one.dest) && !carries(one, value)
  );
}

/** Returns the messages with the missing value, on the link on which a node lost it. */
function triesOf(run: Run, node: string): Message[] {
  const lost = marked(run).find((one) => one.src === node && isLost(one));
  return lost
    ? carriersTo(run, lost.dest, missingValue(run)).filter(({ src }) =>
      src === node
    )
    : [];
}

function hasOnlyOwnSum(run: Run, node: string): boolean {
  return asked(run, node, "read").some(({ reply }) => {
    if (!reply) return false;
    const adds = operations(run, "add").filter(({ m }) => m < reply.m);
    const own = sumOf(adds.filter(({ dest }) => dest === node));
    return marked(run).includes(reply) && reply.body.value === own &&
      own !== sumOf(adds);
  });
}

/** Returns the lost messages to a node whose body did not arrive later, before the node's last marked reply. */
export function lostInputs(run: Run, dest: string, type: string): Message[] {
  const reply = marked(run, "reply").filter(({ src }) => src === dest).sort((
    a,
    b,
  ) => a.m - b.m).at(-1);
  if (reply === undefined) return [];
  const inputs = sent(run, { dest, type }).filter(({ m }) => m < reply.m);
  const groups = Map.groupBy(
    inputs,
    ({ src, body }) => src + json({ ...body, msg_id: 0 }),
  );
  return [...groups.values()].flatMap((copies) => {
    const last = copies.findLastIndex((one) => arrival(one) <= reply.t);
    return copies.slice(last + 1).filter(isLost);
  });
}

/** Finds the lost inputs of which a field adds up to the amount that a node's last read lacks. Copies with one `msg_id` may count once. */
export function lostAmount(
  run: Run,
  dest: string,
  type: string,
): { count: number; sum: number } | undefined {
  const read = asked(run, dest, "read").findLast(isOk);
  const missing = sumOf(operations(run, "add").filter(isOk)) -
    Number(read?.reply?.body.value);
  const inputs = sent(run, { dest, type });
  const copies = Map.groupBy(
    inputs,
    ({ src, body }) => `${src} ${body.msg_id}`,
  );
  const neverArrived = [[...copies.values()], copiesAmong(inputs)].map((
    groups,
  ) =>
    groups.filter((all) => all.every(isLost)).flatMap((all) => all.slice(0, 1))
  );
  const lost = [inputs.filter(isLost), ...neverArrived].find((messages) =>
    Object.keys(messages[0]?.plain ?? {})
      .some((field) => sumOf(messages, field) === missing)
  );
  return lost && { count: lost.length, sum: missing };
}

export const VALUES = {
  "value-lost": {
    fact:
      "All messages that had the value for the node were lost, up to the named retry.",
    checks: [says(
      "{src} sent the value {value} to {dest}, but that message was {loss}[, like {count} later message[s] with that value]. No node tried again[ after {time} s][ until {time2} s]",
      (run, { src, value, dest, loss, count, time, time2 }) => {
        const all = carriersTo(run, dest, value);
        const lost = all.slice(0, +count + 1);
        const retry = all[+count + 1];
        return lost.length === +count + 1 && lost.every(isLost) &&
          lost[0]?.src === src && namesLoss(loss, lost[0]) &&
          (!time || isAt(time, lost.at(-1))) &&
          (time2 ? isAt(time2, retry) : !retry) &&
          replyWithout(run, dest, value);
      },
    )],
  },
  "value-forgotten": {
    fact: "The node got the value, crashed, and then replied without it.",
    checks: [
      says(
        "{node} got {value} from {src}, but crashed at {time} s and forgot it",
        (run, { node, value, src, time }) => {
          const crashMs = crashAt(run, node, time) ?? NaN;
          const reply = replyWithout(run, node, value);
          return reply && reply.t > crashMs &&
            carriersTo(run, node, value).some((one) =>
              one.src === src && arrival(one) <= crashMs
            );
        },
      ),
    ],
  },
  "value-ignored": {
    fact:
      "The node first got the value from that sender at that time, and later replied without it.",
    checks: [
      says(
        "{node} got {value} from {src} at {time} s[, {ms} ms after asking], but its later reply lacks it",
        (run, { node, value, src, time, ms: waitedMs }) => {
          const ms = firstArrival(run, node, value);
          const reply = replyWithout(run, node, value);
          return reply && reply.t >= ms && isRounded(time, ms / 1000) &&
            carriersTo(run, node, value).some((one) =>
              one.src === src && arrival(one) === ms &&
              (!waitedMs || isRounded(waitedMs, ms - (one.request?.t ?? NaN)))
            );
        },
      ),
    ],
  },
  "value-as-string": {
    fact: "A reply has the string, and lacks the number.",
    checks: [
      says(
        '{node} returned {value} as a string, "{value}"',
        (run, { node, value }) => {
          const reply = replyWithout(run, node, value);
          return reply && carries(reply, `"${value}"`);
        },
      ),
    ],
  },
  "value-spreading": {
    fact:
      "The value had not reached the node at its read, but had reached a new node lately.",
    checks: [
      says(
        "{value} was still spreading when {node} was read at {time} s",
        (run, { value, node, time }) => {
          const read = asked(run, node, "read").find((one) => isAt(time, one));
          const times = run.nodes.map((id) => firstArrival(run, id, value))
            .filter(Number.isFinite);
          return read && firstArrival(run, node, value) >= read.t &&
            Math.max(...times) > read.t - TIMEOUT_MS;
        },
      ),
    ],
  },
  "value-not-sent": {
    fact:
      "A client gave one node the value, it reached just the named others, and no message to the last node had it.",
    checks: [says(
      "{node} got {value}[ and answered with error {error}], but no message with it was sent to {dest}[, although it reached {others}][. {node} crashed at {time} s]",
      (run, { node, value, error, dest, others, time }) => {
        const add = asked(run, node).find((one) => carries(one, value));
        const reached = run.nodes.filter((id) =>
          id !== node && firstArrival(run, id, value) < Infinity
        );
        const namesAll = others === `${reached.length} others` ||
          `${itemsOf(others).sort()}` === `${reached.sort()}`;
        return add && namesAll && replyWithout(run, dest, value) &&
          carriersTo(run, dest, value).length === 0 &&
          (!error || parseInt(error) === add.reply?.body.code) &&
          (!time || crashAt(run, node, time) !== undefined);
      },
    )],
  },
  "lacks-value": {
    fact: "This reply to a read lacks a value that a client had added.",
    checks: [
      labels(
        "lacks the value {value}",
        (reply, run, { value }) =>
          reply.body.type === "read_ok" && !carries(reply, value) &&
          run.operations.some((one) => one.m < reply.m && carries(one, value)),
      ),
    ],
  },
  "gets-value": {
    fact: "This message brought the missing value to the node.",
    checks: [
      labels(
        "{node} gets the value",
        (one, run, { node }) =>
          one.dest === node && hasArrived(one) &&
          carries(one, missingValue(run)),
      ),
    ],
  },
  "no-messages": {
    fact:
      "The marked read has the sum of the node's own additions, which is not that of all.",
    checks: [
      says(
        "{node} returned only the sum of its own additions",
        (run, { node }) => hasOnlyOwnSum(run, node),
      ),
    ],
  },
  "exceeds-sum": {
    fact: "This reply exceeds the sum of all additions that had begun.",
    checks: [labels("only {count} had been added", (reply, run, { count }) => {
      const adds = operations(run, "add").filter(({ t, body }) =>
        t <= arrival(reply) && Number(body.delta) > 0
      );
      return sumOf(adds) === +count && Number(reply.body.value) > +count;
    })],
  },
  "lost-inputs": {
    fact:
      "So many messages were lost, and no copy came before the reply, or they had exactly the missing amount.",
    checks: [
      says(
        '<a|{count}> "{type}" message[s] to {dest} <was|were> lost, and no copy arrived in time',
        (run, { count, type, dest }) =>
          lostInputs(run, dest, type).length >= Number(count || 1),
      ),
      says(
        '<a|{count}> "{type}" message[s] to {dest} <was|were> lost. <Its amount is|Their amounts add up to> the missing {count2}',
        (run, { count, type, dest, count2 }) => {
          const lost = lostAmount(run, dest, type);
          return lost?.count === Number(count || 1) && lost.sum === +count2;
        },
      ),
    ],
  },
  "never-sent": {
    fact: "The node sent messages only to clients.",
    checks: [
      says(
        "{src} sent nothing to any node or service during the whole run",
        (run, parts) => {
          const own = sent(run, parts);
          return own.length > 0 && own.every(({ dest }) => isClient(dest));
        },
      ),
    ],
  },
  "repeat": {
    fact:
      "A value was lost, and no node ever sent a value twice to the same peer.",
    checks: [
      says(
        "wait for each acknowledgement with a timeout, and repeat the message until one comes, but don't let the client wait for that",
        (run) => {
          const calls = run.messages.filter((one) =>
            isBetweenNodes(one) && !one.request
          );
          const tries = calls.flatMap((one) =>
            valuesIn(one).map((value) => json([one.src, one.dest, value]))
          );
          return new Set(tries).size === tries.length &&
            calls.some((one) => isLost(one) && carries(one, missingValue(run)));
        },
      ),
    ],
  },
  "keep-repeating": {
    fact:
      "The node sent the value more than once, always in vain, and possibly got another reply afterwards.",
    checks: [
      says(
        "{node} stopped trying, although nothing had acknowledged the value: go on until an acknowledgement comes",
        (run, { node }) => {
          const tries = triesOf(run, node);
          return tries.length > 1 && tries.every(isLost);
        },
      ),
      says(
        "{node} stopped trying, although nothing had acknowledged the value. It had just got the reply to another message: check what an acknowledgement removes, and what else ends the retries",
        (run, { node }) => {
          const tries = triesOf(run, node);
          const [first] = tries;
          const last = tries.at(-1);
          if (!first || !last) return false;
          const waits = sent(run, { src: last.dest, dest: node }).map((one) =>
            arrival(one) - last.t
          );
          return tries.length > 1 && tries.every(isLost) &&
            waits.some((ms) => 0 <= ms && ms <= last.t - first.t);
        },
      ),
    ],
  },
  "repeat-on-timer": {
    fact:
      "The node sent nothing for so long, and repeated the value right after a client's request.",
    checks: [
      says(
        "{node} was idle for {ms} ms, and repeated the value only when its next input came: retry on a timer",
        (run, { node, ms }) =>
          asked(run, node).map(arrival).some((inputMs) => {
            const last = sent(run, { src: node }).findLast(({ t }) =>
              t < inputMs
            );
            return last && isRounded(ms, inputMs - last.t) &&
              triesOf(run, node).some(({ t }) =>
                inputMs <= t && t < inputMs + REACTION_MS
              );
          }),
      ),
    ],
  },
  "send-sooner": {
    fact: "The node had the value for so long before it first passed it on.",
    checks: [
      says(
        "{node} kept the value for {ms} ms: pass values on sooner",
        (run, { node, ms }) => {
          const value = missingValue(run);
          const first = sent(run, { src: node }).find((one) =>
            isBetweenNodes(one) && carries(one, value)
          );
          return first &&
            isRounded(ms, first.t - firstArrival(run, node, value));
        },
      ),
    ],
  },
  "reply-first": {
    fact:
      "A node passed a value on, in vain, before its overdue reply to the client.",
    checks: [
      says(
        "reply to the client first, and pass the value on in the background",
        (run) =>
          run.messages.filter(isLost).some((lost) =>
            openAt(lost, run).some((add) =>
              isUnanswered(add) &&
              carries(lost, json(valuesIn(add)[0] ?? add.body.delta))
            )
          ),
      ),
    ],
  },
  "keep-numbers": {
    fact: "A read returned an added number as a string.",
    checks: [says("return the values as numbers", (run) => {
      const numbers = run.operations.flatMap(valuesIn).filter(Number.isFinite);
      return sent(run, { type: "read_ok" }).some((reply) =>
        numbers.some((one) => carries(reply, `"${one}"`))
      );
    })],
  },
  "share-counts": {
    fact:
      "No peer's message reached a node with only its own sum, and no node sent one after the additions.",
    checks: [
      says(
        "keep one count per node, and let each node send its own to all others again and again",
        (run) => {
          const node = run.nodes.find((id) => hasOnlyOwnSum(run, id));
          const quietMs = arrival(operations(run, "add").at(-1)) + REACTION_MS;
          const calls = run.messages.filter((one) =>
            isBetweenNodes(one) && !one.request
          );
          return node &&
            calls.every((one) =>
              one.t <= quietMs && !(one.dest === node && hasArrived(one))
            );
        },
      ),
    ],
  },
} satisfies Facts;

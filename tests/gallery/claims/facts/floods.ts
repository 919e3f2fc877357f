/** Facts about too many messages. */
import { isRounded } from "../../stored_run.ts";
import { type Facts, labels, says } from "../fact.ts";
import {
  arrival,
  asked,
  contentOf,
  copiesAmong,
  internal,
  isBetweenNodes,
  isLost,
  isOk,
  isUnanswered,
  marked,
  sent,
} from "../queries.ts";
import type { Message, Run } from "../run.ts";
import { namesError } from "../texts.ts";

/** A flood may end the run before a third round. */
const ROUNDS = 2;
/** So few messages in a second keep no node from answering. */
const BUSY_PER_SECOND = 100;

/** Whether messages follow each other along a closed way, such as "n0 → n1 → n0", more than once. */
function goRound(messages: readonly Message[], way: string): boolean {
  const [start, ...stops] = way.split(" → ");
  let last: Message | undefined;
  const follows = ({ src, m, t }: Message) =>
    last
      ? src === last.dest && m > last.m && t >= arrival(last)
      : src === start;
  for (let round = 0; round < ROUNDS; round++) {
    for (const stop of stops) {
      last = messages.find((one) =>
        one.dest === stop && !isLost(one) && follows(one)
      );
      if (last === undefined) return false;
    }
  }
  return last?.dest === start;
}

function isRatio(run: Run, count: string): boolean {
  // The polls at the end of a run count as one request for each node.
  const { requests } = run.results.diagnosis.counts;
  const divisors = [run.operations.length, requests];
  return divisors.some((one) => isRounded(count, internal(run).length / one));
}

/** Whether a node's messages can be the cause of a missing reply. It may as well send them because its handler never returns. */
function mayDelayReply(run: Run, node: string, error: string): boolean {
  const waitsInVain = run.nodes.some((id) => asked(run, id).some(isUnanswered));
  if (!waitsInVain || error || run.results.verdict === "unknown") return true;
  const own = internal(run).filter(({ src, dest }) =>
    src === node || dest === node
  );
  const bySecond = Map.groupBy(own, ({ t }) => Math.floor(t / 1000));
  return run.operations.length > 0 &&
    bySecond.values().some(({ length }) => length > BUSY_PER_SECOND);
}

function median(numbers: readonly number[]): number {
  return numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length / 2)] ??
    NaN;
}

/** Returns the copies of each message that a node repeats at an interval. */
function repeatedEvery(run: Run, src: string, ms: string): Message[][] {
  return copiesAmong(sent(run, { src })).filter((copies) =>
    isRounded(ms, median(copies.slice(1).map(({ t }, i) => t - copies[i]!.t)))
  );
}

export const FLOODS = {
  "circle": {
    fact:
      "Equal messages, or errors, follow each other round these nodes more than once.",
    checks: [
      says(
        'The same "{type}" goes round and round: {way}',
        (run, { type, way }) =>
          Map.groupBy(sent(run, { type }), contentOf).values().some((equal) =>
            goRound(equal, way)
          ),
      ),
      says(
        "Errors answer errors without end: {way}",
        (run, { way }) => goRound(sent(run, { type: "error" }), way),
      ),
    ],
  },
  "storm": {
    fact:
      "The nodes sent so many messages per request, and one of them so often, with that error. As the cause of a missing reply, they kept their node busy.",
    checks: [
      says(
        "The nodes sent {count} messages per request",
        (run, { count }) => isRatio(run, count),
      ),
      says(
        '[The nodes sent {count} messages per request. ]{src} sent [the same ]"{type}" to {dest}[ at least {count2} times][, and got {error}]',
        (run, parts, { label }) =>
          (label !== "Cause" || mayDelayReply(run, parts.src, parts.error)) &&
          (!parts.count || isRatio(run, parts.count)) &&
          copiesAmong(sent(run, parts)).some((copies) =>
            copies.length >= +parts.count2 &&
            (!parts.error ||
              copies.some(({ reply }) => namesError(parts.error, reply)))
          ),
      ),
    ],
  },
  "same-again": {
    fact: "An earlier marked message has the same content.",
    checks: [
      labels(
        "the same again",
        (copy, run) =>
          marked(run).some((one) =>
            one.m < copy.m && contentOf(one) === contentOf(copy)
          ),
      ),
    ],
  },
  "slowed-loop": {
    fact: "So many calls of that type to the store failed.",
    except: "that Gyre slowed them down",
    checks: [
      says(
        '{src} retried a failing "{type}" to {dest} {count} times in quick succession. Gyre slowed that loop down, so expect more messages in real time',
        (run, parts) =>
          sent(run, parts).filter((call) => !isOk(call)).length >= +parts.count,
      ),
    ],
  },
  "wait-for-reply": {
    fact:
      "The node repeats a message at an interval that is shorter than its reply takes.",
    checks: [
      says(
        "{node} repeats a message after {ms} ms, but its reply takes {ms2} ms: raise the timeout or the interval",
        (run, { node, ms, ms2 }) =>
          +ms <= +ms2 &&
          repeatedEvery(run, node, ms).some((copies) =>
            isRounded(
              ms2,
              median(copies.map(({ t, reply }) => arrival(reply) - t)),
            )
          ),
      ),
    ],
  },
  "repeat-less": {
    fact:
      "The node repeats a message at a short interval, or although it is answered.",
    checks: [
      says(
        "{node} repeats a message every {ms} ms: repeat it less often",
        (run, { node, ms }) =>
          +ms <= 50 && repeatedEvery(run, node, ms).length > 0,
      ),
      says(
        "{node} repeats a message every {ms} ms, even after its reply: stop then, or repeat it less often",
        (run, { node, ms }) =>
          repeatedEvery(run, node, ms).some((copies) =>
            copies.some(({ reply }) => arrival(reply) < copies.at(-1)!.t)
          ),
      ),
    ],
  },
  "forward-once": {
    fact:
      "A node has got a marked message several times, and has passed it on to one peer as often.",
    checks: [
      says(
        "pass a message on only the first time",
        (run) =>
          marked(run).filter(isBetweenNodes).some((message) => {
            const content = contentOf(message);
            const isEqual = (one: Message) => contentOf(one) === content;
            const inputs = sent(run, { dest: message.src }).filter(isEqual);
            const outputs = sent(run, message).filter(isEqual);
            return inputs.length >= ROUNDS && outputs.length >= ROUNDS &&
              outputs.at(-1)!.t >= arrival(inputs[1]);
          }),
      ),
    ],
  },
  "ignore-replies": {
    fact: "A node sent a peer more errors than it got other messages from it.",
    checks: [
      says(
        "don't answer replies or errors, not even those of an unknown type",
        (run) =>
          marked(run).some(({ src, dest }) => {
            const others = sent(run, { src: dest, dest: src }).filter((
              { body },
            ) => body.type !== "error");
            return sent(run, { src, dest, type: "error" }).length >
              others.length;
          }),
      ),
    ],
  },
} satisfies Facts;

/** Tells from the messages whether the nodes keep their logs across a restart. */
import {
  arrivedBeforeSending,
  type TracedMessage,
} from "../../messages/message.ts";
import { positionKey } from "./events.ts";
import type { LogFacts } from "./log_facts.ts";
import { listCopies } from "./replay_link.ts";

/**
 * Whether a restarted node has shown an entry before any entries reached it
 * again: in its request for votes, or by accepting the entries after it.
 */
export function keepsLogsOnDisk({ events, sent, table }: LogFacts): boolean {
  const { candidacies, acceptances, appends, transfers } = events;
  const proofs = [
    ...candidacies.map(({ message, lastIndex = NaN, lastTerm = NaN }) => ({
      message,
      position: { index: lastIndex, term: lastTerm },
      answered: undefined,
    })),
    ...acceptances.map(({ message, append }) => ({
      message,
      position: append.previous,
      answered: append.message,
    })),
  ].filter(({ position }) => sent.has(positionKey(position)))
    .sort((a, b) => a.message.m - b.message.m);
  const sources = appends.filter(({ entries }) => entries.length > 0)
    .map(({ message }) => message).concat(transfers);

  return table.faults.some(({ kind, node, fromMs }) => {
    if (kind !== "crash") return false;
    const proof = proofs.find(({ message }) =>
      message.src === node && message.sentMs > fromMs
    );
    if (proof === undefined) return false;
    // A node that has led since its restart has entries of its own.
    const mayRefill = (source: TracedMessage) =>
      source.src === node
        ? source.sentMs > fromMs && source.m < proof.message.m
        : source.dest === node && source !== proof.answered &&
          listCopies(source).some((copy) =>
            copy.arrivedMs >= fromMs &&
            arrivedBeforeSending(copy, proof.message)
          );
    return !sources.some(mayRefill);
  });
}

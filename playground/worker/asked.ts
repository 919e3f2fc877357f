/** Finds the outcomes of the requests that the user has made clients send. */
import { stringifyJson } from "../../lib/util/json.ts";
import type {
  HistoryEntry,
  Intervention,
  Operation,
  Snapshot,
} from "../../lib/testing/sim/mod.ts";
import type { AskedByHand } from "../panels.ts";
import { isPassedOn } from "./passed_on.ts";

type Ask = Extract<Intervention, { kind: "ask" }>;
type Outcome = Pick<AskedByHand, "outcome" | "text">;

/** Returns the user's requests so far, in order. */
export function listUserRequests(
  { interventions, clients, events: eventCount }: Snapshot,
  history: readonly HistoryEntry[],
  trace: readonly string[],
): AskedByHand[] {
  const pendingIndexes = new Set(clients.map(({ asks }) => asks?.index));
  // If the user makes the same request twice, each must be matched with a
  // different history entry.
  const matched = new Set<HistoryEntry>();

  /** Matches a request with its history entry. It has none until it is sent. */
  function claimEntry(ask: Ask): HistoryEntry | undefined {
    const entry = history.find((candidate) =>
      !matched.has(candidate) && isEntryFor(ask, candidate)
    );
    if (entry !== undefined) matched.add(entry);
    return entry;
  }

  function outcomeSoFar(ask: Ask, entry: HistoryEntry | undefined): Outcome {
    if (entry === undefined) {
      const text = `sent as soon as ${ask.client} has its previous answer`;
      return { outcome: "waits", text };
    }
    return pendingIndexes.has(entry.index)
      ? { outcome: "waits", text: "no answer yet" }
      : describeOutcome(entry);
  }

  function isPassedOnWrite(entry: HistoryEntry | undefined): boolean {
    if (entry?.f !== "write") return false;
    const repeats = history.slice(history.indexOf(entry) + 1).filter((later) =>
      later.node === entry.node && isSameOperation(later, entry)
    );
    return isPassedOn(entry, repeats, trace.slice(0, eventCount));
  }

  const requests: AskedByHand[] = [];
  for (const [number, { intervention, outcome }] of interventions.entries()) {
    if (intervention.kind !== "ask" || outcome !== "done") continue;
    const { client, node, operation: { f }, atMs: askedMs = 0 } = intervention;
    const entry = claimEntry(intervention);
    requests.push({
      number,
      client,
      node,
      f,
      askedMs,
      isPassedOn: isPassedOnWrite(entry),
      ...outcomeSoFar(intervention, entry),
    });
  }
  return requests;
}

function isEntryFor(
  { client, node, operation, atMs = 0 }: Ask,
  entry: HistoryEntry,
): boolean {
  // A process is named after its client, as in "c1.0".
  const isFromClient = entry.process.startsWith(`${client}.`);
  return isFromClient && entry.node === node && entry.invokedAt >= atMs &&
    isSameOperation(entry, operation);
}

function isSameOperation(a: Operation, b: Operation): boolean {
  return a.f === b.f &&
    stringifyJson([a.key, a.value]) === stringifyJson([b.key, b.value]);
}

function describeOutcome(
  { status, result, error, unanswered }: HistoryEntry,
): Outcome {
  if (status === "ok") {
    return {
      outcome: "answered",
      text: result === undefined
        ? "confirmed"
        : `answered ${stringifyJson(result)}`,
    };
  }
  return error === undefined || unanswered
    ? { outcome: "unanswered", text: error ?? "no reply" }
    : { outcome: "failed", text: `error ${error}` };
}

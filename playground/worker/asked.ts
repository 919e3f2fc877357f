/** Finds the outcomes of the requests that the user has made clients send. */
import type {
  HistoryEntry,
  Intervention,
  Operation,
  Snapshot,
} from "../../lib/testing/sim/mod.ts";
import type { AskedByHand } from "../panels.ts";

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

  /** Matches a request with its history entry, and returns its outcome so far. */
  function claimOutcome(ask: Ask): Outcome {
    const entry = history.find((candidate) =>
      !matched.has(candidate) && isEntryFor(ask, candidate)
    );
    if (entry === undefined) {
      const text = `sent as soon as ${ask.client} has its previous answer`;
      return { outcome: "waits", text };
    }
    matched.add(entry);
    return pendingIndexes.has(entry.index)
      ? { outcome: "waits", text: "no answer yet" }
      : describeOutcome(entry);
  }

  const requests: AskedByHand[] = [];
  for (const [number, { intervention, outcome }] of interventions.entries()) {
    if (intervention.kind !== "ask" || outcome !== "done") continue;
    const { client, node, operation: { f }, atMs: askedMs = 0 } = intervention;
    const isPassedOn = f === "write" &&
      isReplicatedByOther(intervention, trace.slice(0, eventCount));
    const request = { number, client, node, f, askedMs, isPassedOn };
    requests.push({ ...request, ...claimOutcome(intervention) });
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
    JSON.stringify([a.key, a.value]) === JSON.stringify([b.key, b.value]);
}

/** Whether a leader other than the node that was asked has sent the write to its followers. */
function isReplicatedByOther(
  { node, operation: { key, value } }: Ask,
  trace: readonly string[],
): boolean {
  // Searching the text is faster than parsing every line of the trace.
  const command = JSON.stringify({ type: "write", key, value });
  return trace.some((line) =>
    line.includes(command) && line.includes('"appendEntries"') &&
    !line.includes(`"src":"${node}"`)
  );
}

function describeOutcome(
  { status, result, error, unanswered }: HistoryEntry,
): Outcome {
  if (status === "ok") {
    return {
      outcome: "answered",
      text: result === undefined
        ? "confirmed"
        : `answered ${JSON.stringify(result)}`,
    };
  }
  return error === undefined || unanswered
    ? { outcome: "unanswered", text: error ?? "no reply" }
    : { outcome: "failed", text: `error ${error}` };
}

/** The outcomes of requests that the user sent. */
import type {
  HistoryEntry,
  Operation,
  Snapshot,
} from "../../lib/testing/sim/mod.ts";
import type { AskedByHand } from "../panels.ts";

/** Returns the user's requests so far, in order. */
export function askedByHand(
  { interventions, clients, events }: Snapshot,
  history: readonly HistoryEntry[],
  trace: readonly string[],
): AskedByHand[] {
  const waiting = new Set(clients.map(({ asks }) => asks?.index));
  const taken = new Set<HistoryEntry>();
  return interventions.flatMap(({ intervention, outcome }, number) => {
    if (intervention.kind !== "ask" || outcome !== "done") return [];
    const { client, node, operation, atMs: askedMs = 0 } = intervention;
    const entry = history.find((entry) =>
      !taken.has(entry) && entry.invokedAt >= askedMs && entry.node === node &&
      entry.process.startsWith(`${client}.`) && entry.f === operation.f &&
      JSON.stringify([entry.key, entry.value]) ===
        JSON.stringify([operation.key, operation.value])
    );
    const isPassedOn = operation.f === "write" &&
      trace.some((line, i) =>
        i < events && isEntryOfOther(line, node, operation)
      );
    const asked = { number, client, node, f: operation.f, askedMs, isPassedOn };
    if (entry !== undefined) taken.add(entry);
    if (entry === undefined || waiting.has(entry.index)) {
      const text = entry === undefined
        ? `sent as soon as ${client} has its previous answer`
        : "no answer yet";
      return [{ ...asked, outcome: "waits" as const, text }];
    }
    return [{ ...asked, ...outcomeOf(entry) }];
  });
}

/** Whether a trace line shows that another leader than a node sends an entry with a write. */
function isEntryOfOther(
  line: string,
  node: string,
  { key, value }: Operation,
): boolean {
  return line.includes(JSON.stringify({ type: "write", key, value })) &&
    line.includes('"appendEntries"') && !line.includes(`"src":"${node}"`);
}

function outcomeOf(
  { status, result, error, unanswered }: HistoryEntry,
): Pick<AskedByHand, "outcome" | "text"> {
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

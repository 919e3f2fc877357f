/** The logs of Raft replicas: one row per node, and a list of the entries. */
import type { VNode } from "preact";
import { MAX_SNAPSHOT_ENTRIES } from "../../lib/testing/sim/scenarios/replica_snapshot.ts";
import { joinWithAnd } from "../../lib/util/join_with_and.ts";
import type { LogEntry, NodeLog } from "../panels.ts";
import { termColours } from "./colours.ts";
import { classNames } from "./elements.ts";
import { palette } from "./palette.ts";
import { selectedNode } from "./selection.ts";
import { SendForm } from "./send_form.tsx";

/** The number of entries that fit into a narrow panel. */
const ENTRIES_IN_VIEW = 9;

/**
 * The "Raft logs" tab. It aligns the ends of all logs by index, so that
 * differences stand out.
 */
export function RaftLogs({ logs }: { logs: readonly NodeLog[] }): VNode {
  const last = Math.max(0, ...logs.map(({ lastIndex }) => lastIndex));
  if (last === 0) return <p class="empty">The logs are still empty.</p>;
  // The simulator reports only this many of a replica's latest entries.
  const first = Math.max(1, last - MAX_SNAPSHOT_ENTRIES + 1);
  const indexes = Array.from(
    { length: last - first + 1 },
    (_, offset) => first + offset,
  );
  const hasSnapshot = logs.some(({ snapshotIndex }) => snapshotIndex > 0);
  const node = selectedNode();
  // After the form below is sent, the table must be in view to show the new entry.
  return (
    <div
      class="stack"
      onSubmit={({ currentTarget }) => currentTarget.scrollIntoView()}
    >
      <p class="soft">
        Each box is an entry, such as a client’s write, and shows its term. A
        committed entry is final: no later leader can drop it.
      </p>
      <LogTable logs={logs} indexes={indexes} />
      <Legend hasSnapshot={hasSnapshot} />
      <EntryTable logs={logs} first={first} />
      {node !== undefined && <SendForm node={node} key={node} />}
    </div>
  );
}

function LogTable(
  { logs, indexes }: { logs: readonly NodeLog[]; indexes: readonly number[] },
): VNode {
  const corner = indexes.length > ENTRIES_IN_VIEW
    ? "← scroll for more"
    : "node";
  return (
    <div class="table logs" tabIndex={0}>
      <table style={{ "--entries": indexes.length }}>
        <caption class="hidden">
          The end of each node's log: the terms of its entries
        </caption>
        <thead>
          <tr>
            <th scope="col">{corner}</th>
            {indexes.map((index) => <th key={index} scope="col">{index}</th>)}
          </tr>
        </thead>
        <tbody>
          {logs.map((log) => (
            <LogRow key={log.node} log={log} indexes={indexes} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Legend({ hasSnapshot }: { hasSnapshot: boolean }): VNode {
  return (
    <ul class="legend" aria-label="Legend">
      <li>
        <EntryBox term={1} isCommitted /> committed entry of term 1
      </li>
      <li>
        <EntryBox term={1} /> not known to be committed
      </li>
      {hasSnapshot && (
        <li>
          <span class="compacted"></span> replaced by a snapshot
        </li>
      )}
    </ul>
  );
}

function LogRow(
  { log, indexes }: { log: NodeLog; indexes: readonly number[] },
): VNode {
  const { node, role, term, commitIndex, lastIndex, snapshotIndex } = log;
  const entries = new Map(log.entries.map((entry) => [entry.index, entry]));
  return (
    <tr class={role === "down" ? "down" : ""}>
      <th scope="row">
        <strong>{node}</strong> {role}
        {lastIndex > 0 && (
          <>
            {" "}
            <small class="term">term {term}</small>
            <small>
              {role === "down" || role === "starting"
                ? "on its disk"
                : `${commitIndex} of ${lastIndex} committed`}
            </small>
          </>
        )}
      </th>
      {indexes.map((index) => {
        const entry = entries.get(index);
        return (
          <td
            key={index}
            class={!entry && index <= snapshotIndex ? "compacted" : ""}
            title={entry?.text}
          >
            {entry && (
              <EntryBox term={entry.term} isCommitted={index <= commitIndex} />
            )}
          </td>
        );
      })}
    </tr>
  );
}

function EntryBox(
  { term, isCommitted = false }: { term: number; isCommitted?: boolean },
): VNode {
  const { strong, pale } = termColours(term, palette.value);
  return (
    <span
      class={classNames({ entry: true, committed: isCommitted })}
      style={{ "--rim": strong, "--tint": pale }}
    >
      {term}
      {!isCommitted && <span class="hidden">not known to be committed</span>}
    </span>
  );
}

/** An entry that one or more logs have. */
interface SharedEntry extends LogEntry {
  /** Whether any of the nodes knows that the entry is committed. */
  isCommitted: boolean;
  nodes: string[];
  /** Whether another log has a different entry at the same index. */
  conflicts: boolean;
}

/** In Raft, entries with the same index and term are the same entry. */
function keyOf({ index, term }: LogEntry): string {
  return `${index} ${term}`;
}

/**
 * Merges the logs' entries from index `first` on. Conflicting entries come
 * first, and then higher indexes and terms.
 */
function mergeEntries(logs: readonly NodeLog[], first: number): SharedEntry[] {
  const merged = new Map<string, Omit<SharedEntry, "conflicts">>();
  for (const { node, entries, commitIndex } of logs) {
    for (const entry of entries.filter(({ index }) => index >= first)) {
      const key = keyOf(entry);
      const { isCommitted = false, nodes = [] } = merged.get(key) ?? {};
      merged.set(key, {
        ...entry,
        isCommitted: isCommitted || entry.index <= commitIndex,
        nodes: [...nodes, node],
      });
    }
  }
  const byIndex = Map.groupBy(merged.values(), ({ index }) => index);
  return [...byIndex.values()]
    .flatMap((rivals) =>
      rivals.map((entry) => ({ ...entry, conflicts: rivals.length > 1 }))
    )
    .sort((a, b) =>
      Number(b.conflicts) - Number(a.conflicts) || b.index - a.index ||
      b.term - a.term
    );
}

/** Lists the contents of the entries. */
function EntryTable(
  { logs, first }: { logs: readonly NodeLog[]; first: number },
): VNode {
  const entries = mergeEntries(logs, first);
  const hasConflicts = entries.some(({ conflicts }) => conflicts);
  return (
    <div class="table entries" tabIndex={0}>
      <table>
        <caption class={hasConflicts ? "soft" : "hidden"}>
          What the entries say, conflicts first
        </caption>
        <thead>
          <tr>
            {["index", "term", "entry"].map((name) => (
              <th key={name} scope="col">{name}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {entries.map((entry) => (
            <EntryRow
              key={keyOf(entry)}
              entry={entry}
            />
          ))}
        </tbody>
      </table>
    </div>
  );
}

function EntryRow({ entry }: { entry: SharedEntry }): VNode {
  const { index, term, text, isAgain, isCommitted, nodes, conflicts } = entry;
  return (
    <tr>
      <td class="number">{index}</td>
      <td>
        <EntryBox term={term} isCommitted={isCommitted} />
      </td>
      <td class="body">
        {text}
        {conflicts && <small>in the log of {joinWithAnd(nodes)}</small>}
        {isAgain && <small>sent again, and counts only once</small>}
      </td>
    </tr>
  );
}

/** The logs of Raft replicas: one row per node, and a list of the entries. */
import { MAX_SNAPSHOT_ENTRIES } from "../../lib/testing/sim/scenarios/replica_snapshot.ts";
import { joinWithAnd } from "../../lib/util/join_with_and.ts";
import type { LogEntry, NodeLog } from "../panels.ts";
import { selected } from "../page/model.ts";
import { theme } from "../page/theme.ts";
import { termColours } from "./colours.ts";
import { SendForm } from "./send_form.tsx";

/** The number of entries that fit into a narrow panel. */
const IN_VIEW = 9;

export function RaftLogs({ logs }: { logs: readonly NodeLog[] }) {
  const last = Math.max(0, ...logs.map(({ lastIndex }) => lastIndex));
  if (last === 0) return <p class="empty">The logs are still empty.</p>;
  const first = Math.max(1, last - MAX_SNAPSHOT_ENTRIES + 1);
  const indexes = Array.from({ length: last - first + 1 }, (_, i) => first + i);
  return (
    <div
      class="stack"
      onSubmit={({ currentTarget }) => currentTarget.scrollIntoView()}
    >
      <p class="soft">
        Each box is an entry, such as a client’s write, and shows its term. A
        committed entry is final: no later leader can drop it.
      </p>
      <div class="table logs" tabIndex={0}>
        <table style={{ "--entries": indexes.length }}>
          <caption class="hidden">
            The end of each node's log: the terms of its entries
          </caption>
          <thead>
            <tr>
              <th scope="col">
                {indexes.length > IN_VIEW ? "← scroll for more" : "node"}
              </th>
              {indexes.map((index) => <th key={index} scope="col">{index}</th>)}
            </tr>
          </thead>
          <tbody>
            {logs.map((log) => (
              <Row key={log.node} log={log} indexes={indexes} />
            ))}
          </tbody>
        </table>
      </div>
      <ul class="legend" aria-label="Legend">
        <li>
          <Entry term={1} isCommitted /> committed entry of term 1
        </li>
        <li>
          <Entry term={1} /> not known to be committed
        </li>
        {logs.some(({ snapshotIndex }) =>
          snapshotIndex > 0
        ) && (
          <li>
            <span class="compacted"></span> replaced by a snapshot
          </li>
        )}
      </ul>
      <Entries logs={logs} first={first} />
      {selected.value?.kind === "node" && (
        <SendForm node={selected.value.id} key={selected.value.id} />
      )}
    </div>
  );
}

function Row(
  { log, indexes }: { log: NodeLog; indexes: readonly number[] },
) {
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
              <Entry term={entry.term} isCommitted={index <= commitIndex} />
            )}
          </td>
        );
      })}
    </tr>
  );
}

function Entry(
  { term, isCommitted = false }: { term: number; isCommitted?: boolean },
) {
  const { strong, pale } = termColours(term, theme.value === "dark");
  return (
    <span
      class={`entry${isCommitted ? " committed" : ""}`}
      style={{ "--rim": strong, "--tint": pale }}
    >
      {term}
      {!isCommitted && <span class="hidden">not known to be committed</span>}
    </span>
  );
}

/** Lists the entries, newest first. If logs differ, an index has several entries, and these come before all others. */
function Entries(
  { logs, first }: { logs: readonly NodeLog[]; first: number },
) {
  const all = new Map<
    string,
    LogEntry & { isCommitted: boolean; nodes: string[] }
  >();
  for (const { node, entries, commitIndex } of logs) {
    for (const entry of entries.filter(({ index }) => index >= first)) {
      const key = `${entry.index} ${entry.term}`;
      const isCommitted = entry.index <= commitIndex ||
        (all.get(key)?.isCommitted ?? false);
      all.set(key, {
        ...entry,
        isCommitted,
        nodes: [...all.get(key)?.nodes ?? [], node],
      });
    }
  }
  const byIndex = Map.groupBy(all.values(), ({ index }) => index);
  const differs = ({ index }: { index: number }) =>
    byIndex.get(index)!.length > 1;
  const inOrder = [...all.values()].sort((a, b) =>
    Number(differs(b)) - Number(differs(a)) || b.index - a.index ||
    b.term - a.term
  );
  return (
    <div class="table entries" tabIndex={0}>
      <table>
        <caption class={inOrder.some(differs) ? "soft" : "hidden"}>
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
          {inOrder.map(({ index, term, text, isAgain, isCommitted, nodes }) => (
            <tr key={`${index} ${term}`}>
              <td class="number">{index}</td>
              <td>
                <Entry term={term} isCommitted={isCommitted} />
              </td>
              <td class="body">
                {text}
                {differs({ index }) && (
                  <small>in the log of {joinWithAnd(nodes)}</small>
                )}
                {isAgain && <small>sent again, and counts only once</small>}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

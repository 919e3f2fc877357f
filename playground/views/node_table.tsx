/** The table of the nodes, with their requests and their groups. */
import type { VNode } from "preact";
import type { NodeCounts, NodeView } from "../frame.ts";
import { recipe, select } from "../page/model.ts";
import { regroup } from "../page/regroup.ts";
import { isReplicated } from "../runs.ts";
import { GROUP_NAMES, groupOf, groups, MAX_GROUPS } from "./groups.ts";
import { selectedNode } from "./selection.ts";

/** A column with one of a node's counters. */
interface CountColumn {
  counter: keyof NodeCounts;
  heading: string;
  explanation: string;
}

const WAITING: CountColumn = {
  counter: "pending",
  heading: "waiting",
  explanation: "Requests without a reply yet",
};
const TIMED_OUT: CountColumn = {
  counter: "reaped",
  heading: "timed out",
  explanation: "Requests without a reply in time",
};
const GAVE_UP: CountColumn = {
  counter: "cancelled",
  heading: "gave up",
  explanation: "Requests that the node itself gave up",
};

/**
 * Shows a row for each node, in which the user can select the node or move it
 * to another group.
 */
export function NodeTable({ nodes }: { nodes: readonly NodeView[] }): VNode {
  const columns = countColumns(nodes);
  const hasGroups = nodes.length > 1;
  return (
    <div class="table nodes" tabIndex={0}>
      <table>
        <caption class="hidden">
          Nodes and their requests to other nodes
        </caption>
        <thead>
          <tr>
            <th scope="col">node</th>
            <th scope="col">state</th>
            {columns.map(({ heading, explanation }) => (
              <th key={heading} scope="col" class="number" title={explanation}>
                {heading}
              </th>
            ))}
            {hasGroups && (
              <th
                scope="col"
                title="Nodes in different groups can’t reach each other"
              >
                group
              </th>
            )}
          </tr>
        </thead>
        <tbody>
          {nodes.map((node) => (
            <tr
              key={node.id}
              class={selectedNode() === node.id ? "selected" : ""}
            >
              <th scope="row">
                <NodeName id={node.id} />
              </th>
              <td>{describeState(node)}</td>
              {columns.map(({ counter }) => (
                <td key={counter} class="number">
                  {node.state === "down" ? "–" : node.counts[counter]}
                </td>
              ))}
              {hasGroups && (
                <td>
                  <GroupChoice id={node.id} nodeCount={nodes.length} />
                </td>
              )}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/**
 * Returns the columns that are meaningful in this run. A Raft run has none,
 * because Raft's messages aren't RPCs.
 */
function countColumns(nodes: readonly NodeView[]): CountColumn[] {
  if (isReplicated(recipe.value)) return [];
  const hasGivenUp = nodes.some(({ counts }) => counts.cancelled > 0);
  return hasGivenUp ? [WAITING, TIMED_OUT, GAVE_UP] : [WAITING, TIMED_OUT];
}

function describeState({ state, role, term }: NodeView): string {
  if (state !== "up" || role === undefined) return state;
  return term === undefined ? role : `${role} · term ${term}`;
}

/** A node's name, as a button that shows or hides its details. */
function NodeName({ id }: { id: string }): VNode {
  const toggle = () =>
    select(selectedNode() === id ? undefined : { kind: "node", id });
  return (
    <button
      type="button"
      class="link"
      aria-label={`Details of ${id}`}
      onClick={toggle}
    >
      {id}
    </button>
  );
}

function GroupChoice(
  { id, nodeCount }: { id: string; nodeCount: number },
): VNode {
  const offered = Math.max(MAX_GROUPS, groups.value.length);
  const names = [...GROUP_NAMES.slice(0, Math.min(offered, nodeCount))];
  return (
    <select
      aria-label={`Group of ${id}`}
      value={groupOf(id) ?? GROUP_NAMES[0]}
      onChange={(event) =>
        regroup(id, GROUP_NAMES.indexOf(event.currentTarget.value))}
    >
      {names.map((name) => <option key={name}>{name}</option>)}
    </select>
  );
}

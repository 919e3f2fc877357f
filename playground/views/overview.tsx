/** The result so far, the nodes, and the selected node. */
import type { Frame, NodeView } from "../frame.ts";
import { panels, recipe, select, selected } from "../page/model.ts";
import { isOpening } from "../page/opening.ts";
import { regroup } from "../page/regroup.ts";
import { isReplicated } from "../runs.ts";
import { Changes } from "./changes.tsx";
import { Chart } from "./chart.tsx";
import { GROUP_NAMES, groupOf, groups } from "./groups.ts";
import { NodeDetails } from "./node_details.tsx";
import { RaftRules } from "./raft_rules.tsx";
import { Result } from "./result.tsx";

/** With fewer waiting requests, the chart says no more than the table. */
const LEAST_CHARTED = 3;

export function Overview({ at }: { at: Frame }) {
  const chosen = selected.value;
  const node = chosen?.kind === "node"
    ? at.nodes.find(({ id }) => id === chosen.id)
    : undefined;
  const chart = isReplicated(recipe.value) ? undefined : panels.value?.chart;
  return (
    <div class="stack">
      <Result at={at} />
      <Nodes at={at} />
      {node && <NodeDetails node={node} at={at} key={node.id} />}
      <Changes />
      <RaftRules />
      {!node && isOpening.value && <About />}
      {!node && chart && chart.most >= LEAST_CHARTED && (
        <Chart chart={chart} at={at} />
      )}
    </div>
  );
}

/** Tells a first visitor what the page is. */
function About() {
  return (
    <section class="about" aria-labelledby="about-title">
      <h2 id="about-title">What is this?</h2>
      <p>
        This page simulates servers that work together while things fail. These
        five use Raft, a way to agree on data by electing a leader. The client
        asks any node, which asks the leader. The leader keeps sending messages,
        which refill the orange rings. If one runs out, an election begins a new
        term: the next leader’s time in office.
      </p>
      <p>
        Click a node, a line or a message to change it. Put a node into another
        group to cut it off.
      </p>
      <p>
        The nodes are written with Gyre, a TypeScript library for such nodes.
        Under “Code”, you can write your own, also for Fly.io’s “Gossip Glomers”
        exercises.
      </p>
    </section>
  );
}

/** Describes the state of a node in a few words. */
function stateOf({ state, role, term }: NodeView): string {
  if (state !== "up" || role === undefined) return state;
  return term === undefined ? role : `${role} · term ${term}`;
}

function Nodes({ at: { nodes } }: { at: Frame }) {
  const hasRequests = !isReplicated(recipe.value);
  const hasCancelled = nodes.some(({ counts }) => counts.cancelled > 0);
  const count = Math.max(4, groups.value.length);
  const names = GROUP_NAMES.slice(0, Math.min(count, nodes.length));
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
            {hasRequests && (
              <>
                <th
                  scope="col"
                  class="number"
                  title="Requests without a reply yet"
                >
                  waiting
                </th>
                <th
                  scope="col"
                  class="number"
                  title="Requests without a reply in time"
                >
                  timed out
                </th>
                {hasCancelled && (
                  <th
                    scope="col"
                    class="number"
                    title="Requests that the node itself gave up"
                  >
                    gave up
                  </th>
                )}
              </>
            )}
            {nodes.length > 1 && (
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
          {nodes.map((node) => {
            const { id, state, counts } = node;
            const isSelected = selected.value?.kind === "node" &&
              selected.value.id === id;
            const count = (count: number) => state === "down" ? "–" : count;
            return (
              <tr key={id} class={isSelected ? "selected" : ""}>
                <th scope="row">
                  <button
                    type="button"
                    class="link"
                    aria-label={`Details of ${id}`}
                    onClick={() =>
                      select(isSelected ? undefined : { kind: "node", id })}
                  >
                    {id}
                  </button>
                </th>
                <td>{stateOf(node)}</td>
                {hasRequests && (
                  <>
                    <td class="number">{count(counts.pending)}</td>
                    <td class="number">{count(counts.reaped)}</td>
                    {hasCancelled && (
                      <td class="number">{count(counts.cancelled)}</td>
                    )}
                  </>
                )}
                {nodes.length > 1 && (
                  <td>
                    <select
                      aria-label={`Group of ${id}`}
                      value={groupOf(id) ?? "A"}
                      onChange={({ currentTarget: { value } }) => {
                        regroup(id, GROUP_NAMES.indexOf(value));
                      }}
                    >
                      {[...names].map((name) => (
                        <option key={name}>{name}</option>
                      ))}
                    </select>
                  </td>
                )}
              </tr>
            );
          })}
        </tbody>
      </table>
    </div>
  );
}

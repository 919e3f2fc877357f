/** The result so far, the nodes, and the selected node. */
import type { Frame, NodeView, Verdict } from "../frame.ts";
import { votersIn } from "../page/leadership.ts";
import { warnings } from "../page/lesson.ts";
import {
  codeError,
  ms,
  panels,
  recipe,
  select,
  selected,
  violations,
} from "../page/model.ts";
import { regroup } from "../page/regroup.ts";
import { isReplicated } from "../runs.ts";
import { Changes, Hash } from "./changes.tsx";
import { Chart } from "./chart.tsx";
import { GROUP_NAMES, groupOf, groups } from "./groups.ts";
import { NodeDetails } from "./node_details.tsx";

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
      {!node && chart && chart.most > 0 && (
        <Chart chart={chart} nowMs={at.nowMs} />
      )}
    </div>
  );
}

/** The maximum number of nodes in a warning. */
const MOST_WARNINGS = 3;

/** The result of the exercise in one sentence. The library's own checks are folded away. */
function Result({ at }: { at: Frame }) {
  const { ended, nowMs, nodes } = at;
  const verdicts = panels.value?.verdicts ?? [];
  const broken = verdicts.find(({ outcome }) => outcome === "broken");
  const hasRequests = !isReplicated(recipe.value);
  const warned = nodes.flatMap(({ id, shown, counts: { reaped } }) =>
    warnings.value.some((one) => one.id === id)
      ? `${id}: ${shown}`
      : hasRequests && reaped > 0
      ? `${id}: ${reaped} timed out`
      : []
  );
  const voters = votersIn(at);
  const haveStarted = nodes.every(({ state }) => state !== "starting");
  if (!hasRequests && haveStarted && voters <= nodes.length / 2) {
    warned.unshift(`Only ${voters} of ${nodes.length} nodes can vote`);
  }
  if (warned.length > MOST_WARNINGS) {
    warned.splice(MOST_WARNINGS, Infinity, "…");
  }
  const warning = warned.join("; ");
  const later = violations.value.find(({ atMs }) => atMs >= nowMs);
  const [kind, sign, sentence] = broken
    ? ["broken", "✗", broken.said]
    : codeError.value
    ? ["broken", "✗", codeError.value.message]
    : later
    ? ["warning", "!", `At ${ms(later.atMs)}: ${later.said}`]
    : ended
    ? ["holds", "✓", `All checks passed.${warning && ` ${warning}.`}`]
    : warning
    ? ["warning", "!", warning]
    : ["holds", "✓", "No check has failed so far."];
  const own = verdicts.filter(({ isOwn }) => isOwn);
  const others = verdicts.filter(({ isOwn }) => !isOwn);
  return (
    <section
      class={`result ${kind}`}
      aria-label="Result"
    >
      <p>
        <strong>{sign}</strong> {sentence}
      </p>
      <details>
        <summary>Checks</summary>
        <Verdicts verdicts={own} />
        <details>
          <summary>{others.length} checks of the library</summary>
          <Verdicts verdicts={others} />
          <Hash />
        </details>
      </details>
    </section>
  );
}

const SIGNS: Record<Verdict["outcome"], string> = {
  holds: "✓",
  broken: "✗",
  unknown: "?",
};
const SAID: Record<Verdict["outcome"], string> = {
  holds: "passes so far",
  broken: "failed",
  unknown: "not decided yet",
};

function Verdicts({ verdicts }: { verdicts: readonly Verdict[] }) {
  return (
    <ul class="verdicts">
      {verdicts.map(({ name, outcome, text }, i) => (
        <li key={`${name} ${i}`} class={outcome}>
          <span class="sign" role="img" aria-label={SAID[outcome]}>
            {SIGNS[outcome]}
          </span>
          <span>
            <b>{name}</b>: {text}
          </span>
        </li>
      ))}
    </ul>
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

/** The details of the selected node, its clocks, and a form for requests. */
import type { VNode } from "preact";
import { useRef } from "preact/hooks";
import type { Frame, NodeView } from "../frame.ts";
import { intervene } from "../page/intervene.ts";
import { formatMs } from "../page/format_ms.ts";
import { recipe, select } from "../page/model.ts";
import { isReplicated } from "../runs.ts";
import { elementOf, submitting } from "./elements.ts";
import { Followers, ReplicaFacts } from "./replica_facts.tsx";
import { SendForm } from "./send_form.tsx";

/** The maximum number of pending requests to list. */
const MAX_LISTED = 6;

/**
 * Shows a node's state and pending requests, with forms that send it a request
 * or set its clocks.
 */
export function NodeDetails(
  { node, frame }: { node: NodeView; frame: Frame },
): VNode {
  const { id, shown, counts, waiting } = node;
  return (
    <section class="stack" aria-labelledby="node-title">
      <div class="row">
        <h2 id="node-title">Node {id}</h2>
        <button
          type="button"
          class="button small quiet end"
          aria-label={`Hide the details of ${id}`}
          onClick={() => select(undefined)}
        >
          ✕
        </button>
      </div>
      <dl class="facts">
        {shown !== undefined && (
          <>
            <dt>Shows</dt>
            <dd class="mono">{shown}</dd>
          </>
        )}
        <ReplicaFacts node={node} />
        {!isReplicated(recipe.value) && (
          <>
            <dt>Requests to nodes</dt>
            <dd>{describeRequests(node)}</dd>
          </>
        )}
        {counts.late + counts.duplicate > 0 && (
          <>
            <dt>Ignored replies</dt>
            <dd>{counts.late} late, {counts.duplicate} duplicate</dd>
          </>
        )}
      </dl>
      <SendForm node={id} />
      <Clocks node={node} />
      {/* Last, because its length changes while time runs. */}
      <dl class="facts">
        <Followers node={node} />
        {waiting.slice(0, MAX_LISTED).flatMap((
          { id: msgId, dest, untilMs },
        ) => [
          <dt key={`to ${msgId}`}>Request to {dest}</dt>,
          <dd key={msgId}>
            times out in {formatMs(Math.max(0, untilMs - frame.nowMs))}
          </dd>,
        ])}
      </dl>
    </section>
  );
}

function describeRequests({ state, counts, pending }: NodeView): string {
  if (state === "down") return "–";
  const parts = [`${counts.replied} answered`, `${counts.reaped} timed out`];
  if (counts.cancelled > 0) parts.push(`${counts.cancelled} given up`);
  return [...parts, `${pending} waiting`].join(", ");
}

function Clocks(
  { node: { id, rate, wallAheadMs } }: { node: NodeView },
): VNode {
  // The inputs are uncontrolled, because Firefox removes a leading minus if the
  // value is set while the user types.
  const rateField = useRef<HTMLInputElement>(null);
  const aheadField = useRef<HTMLInputElement>(null);
  const setClocks = () =>
    intervene({
      kind: "clock",
      node: id,
      rate: elementOf(rateField).valueAsNumber,
      wallOffsetMs: elementOf(aheadField).valueAsNumber * 1000,
    });
  return (
    <form onSubmit={submitting(setClocks)}>
      <fieldset class="row end">
        <legend>Clocks of {id}</legend>
        <label class="stacked">
          Rate, ×
          <input
            type="number"
            min="0.1"
            max="10"
            step="any"
            required
            ref={rateField}
            defaultValue={String(rate)}
          />
        </label>
        <label class="stacked">
          Wall clock ahead, s
          <input
            type="number"
            step="any"
            required
            ref={aheadField}
            defaultValue={String(wallAheadMs / 1000)}
          />
        </label>
        <button type="submit" class="button small">Set</button>
      </fieldset>
    </form>
  );
}

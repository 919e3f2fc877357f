/**
 * The "Overview" tab: the result so far, the table of nodes, and the selected
 * node.
 */
import type { VNode } from "preact";
import type { Frame } from "../frame.ts";
import { panels, recipe } from "../page/model.ts";
import { isOpening } from "../page/opening.ts";
import { isReplicated } from "../runs.ts";
import { Changes } from "./changes.tsx";
import { Chart } from "./chart.tsx";
import { NodeDetails } from "./node_details.tsx";
import { NodeTable } from "./node_table.tsx";
import { RaftRules } from "./raft_rules.tsx";
import { Result } from "./result.tsx";
import { selectedNode } from "./selection.ts";

/**
 * The chart appears only once this many requests have waited at the same time.
 * Below that, it says no more than the table.
 */
const MIN_CHARTED = 3;

/**
 * Shows the tab's sections. The introduction and the chart give way to a
 * selected node.
 */
export function Overview({ frame }: { frame: Frame }): VNode {
  const node = frame.nodes.find(({ id }) => id === selectedNode());
  const chart = isReplicated(recipe.value) ? undefined : panels.value?.chart;
  return (
    <div class="stack">
      <Result frame={frame} />
      <NodeTable nodes={frame.nodes} />
      {node && <NodeDetails node={node} frame={frame} key={node.id} />}
      <Changes />
      <RaftRules />
      {!node && isOpening.value && <About />}
      {!node && chart && chart.most >= MIN_CHARTED && (
        <Chart chart={chart} nowMs={frame.nowMs} />
      )}
    </div>
  );
}

/** Tells a first visitor what the page is. */
function About(): VNode {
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

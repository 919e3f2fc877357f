/**
 * The "Overview" tab: the result so far, the table of nodes, and the selected
 * node.
 */
import type { VNode } from "preact";
import type { Frame } from "../frame.ts";
import { panels, recipe } from "../page/model.ts";
import { isReplicated } from "../runs.ts";
import { About } from "./about.tsx";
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
      {!node && chart && chart.most >= MIN_CHARTED && (
        <Chart chart={chart} nowMs={frame.nowMs} />
      )}
      {!node && <About />}
    </div>
  );
}

/** The legend of a recording. It explains only what the picture can show. */
import type { VNode } from "preact";
import { recorded, textFrame } from "../page/model.ts";
import { listBlamed } from "../views/blamed.ts";
import {
  ClientEntry,
  Dot,
  FailureEntries,
  PartitionEntry,
  Ring,
  TypeEntries,
} from "../views/legend.tsx";
import { linksOf } from "../views/links.ts";
import { palette } from "../views/palette.ts";
import { layout } from "../views/stage.ts";

/** Lists the symbols that the current picture uses. */
export function Legend(): VNode {
  const { nodes = [], cuts = [], clients = [] } = textFrame.value ?? {};
  const { places, areas } = layout.value;
  const { error, disc } = palette.value;
  const states = new Set(nodes.map(({ state }) => state));
  const hasClients = clients.some((id) => places.has(id));
  const isApart = areas.length > 0;
  const hasCutLine = linksOf({ nodes, cuts }, isApart)
    .some((link) => link.cut.includes(true));
  return (
    <ul class="legend" aria-label="Legend">
      {recorded.value?.hasPeers && <TypeEntries />}
      {hasClients && <ClientEntry text="client ↔ node" />}
      <FailureEntries />
      {listBlamed().length > 0 && (
        <li>
          <Ring colour={error} /> shows the failure
        </li>
      )}
      {states.has("down") && (
        <li>
          <Dot colour={error} kind="reply dashed" /> down
        </li>
      )}
      {states.has("paused") && (
        <li>
          <Dot colour={disc.paused} /> paused
        </li>
      )}
      {hasCutLine && (
        <li>
          <b class="error">┃</b> cut by a partition
        </li>
      )}
      {isApart && <PartitionEntry />}
      {cuts.length > 0 && !hasCutLine && !isApart && (
        <li class="error">partition: some nodes can’t reach others</li>
      )}
    </ul>
  );
}

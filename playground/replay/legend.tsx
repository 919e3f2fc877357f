/** The legend of a recording. It explains only what the picture can show. */
import { joinWithAnd } from "../../lib/util/join_with_and.ts";
import { panels, recorded, words } from "../page/model.ts";
import { theme } from "../page/theme.ts";
import { DARK, LIGHT } from "../views/colours.ts";
import { dot, TypeEntries, useSeen } from "../views/legend.tsx";
import { linksOf } from "../views/links.ts";
import { layout } from "../views/stage.ts";

export function Legend() {
  const palette = theme.value === "dark" ? DARK : LIGHT;
  const { nodes = [], cuts = [], clients = [], services = [], flying = [] } =
    words.value ?? {};
  const { places, areas } = layout.value;
  const hasErrors = useSeen(flying.some(({ error }) => error !== undefined));
  const has = (state: string) => nodes.some((node) => node.state === state);
  const isApart = areas.length > 0;
  const hasCutLine = linksOf({ nodes, cuts }, isApart)
    .some(({ cut }) => cut.includes(true));
  return (
    <ul class="legend" aria-label="Legend">
      {recorded.value?.hasPeers && <TypeEntries palette={palette} />}
      {clients.some((id) => places.has(id)) && (
        <li>
          {dot(palette.soft, "square")}
          {dot(palette.soft, "square reply")} client ↔ node
        </li>
      )}
      {hasErrors && <li>{dot(palette.cut, "reply")} error</li>}
      {panels.value?.hasLosses && (
        <li>
          <b class="error">✕</b> lost
        </li>
      )}
      {has("down") && <li>{dot(palette.cut, "reply dashed")} down</li>}
      {has("paused") && <li>{dot(palette.disc.paused)} paused</li>}
      {hasCutLine && (
        <li>
          <b class="error">┃</b> cut by a partition
        </li>
      )}
      {isApart && (
        <li>
          <b>┆</b> partition: {joinWithAnd(["clients", ...services])}{" "}
          still reach all nodes
        </li>
      )}
      {cuts.length > 0 && !hasCutLine && !isApart && (
        <li class="error">partition: some nodes can’t reach others</li>
      )}
    </ul>
  );
}

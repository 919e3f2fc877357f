/** The layout of the player: the network, the tabs and the time controls. */
import type { VNode } from "preact";
import {
  notice,
  panels,
  type PanelTab,
  recorded,
  tab,
  textFrame,
} from "../page/model.ts";
import { listBlamed } from "../views/blamed.ts";
import { Diagram } from "../views/diagram.tsx";
import { Log } from "../views/log.tsx";
import { Messages } from "../views/messages.tsx";
import { Stage } from "../views/network.tsx";
import { Player } from "../views/player.tsx";
import { chooseTab } from "../views/selection.ts";
import { layout } from "../views/stage.ts";
import { Tabs } from "../views/tabs.tsx";
import { Failure } from "./failure.tsx";
import { Legend } from "./legend.tsx";

/** The smallest radius of a node that has room for a label, in px. */
const MIN_LABELLED_RADIUS = 20;

/** Returns the tabs that have something to show in this recording. */
function listTabs(): [PanelTab, string][] {
  const { hasPeers, hasLog } = recorded.value ?? {};
  const shown: [PanelTab, string][] = [["messages", "Messages"]];
  if (listBlamed().length > 0) shown.unshift(["failure", "Failure"]);
  const hasClients = (textFrame.value?.clients.length ?? 0) > 0;
  if (hasPeers || hasClients) shown.push(["diagram", "Diagram"]);
  if (hasLog) shown.push(["log", "Log"]);
  return shown;
}

function Network(): VNode {
  const { ended, tone, text } = notice.value ?? {};
  const isCrowded = layout.value.nodeRadius < MIN_LABELLED_RADIUS;
  return (
    <section
      class={isCrowded ? "network crowded" : "network"}
      aria-label="Network"
    >
      <Stage />
      <p class={tone === "bad" ? "step error" : "step"} role="status">
        {ended ? "This is the end of the recording." : text}
      </p>
      <Legend />
    </section>
  );
}

function Details(): VNode {
  if (tab.value === "failure") return <Failure />;
  if (tab.value === "messages") return <Messages />;
  if (tab.value === "diagram") return <Diagram />;
  const lines = panels.value?.log;
  return lines?.length === 0
    ? <p class="empty">Nothing yet. The nodes' stderr appears here.</p>
    : <Log lines={lines} />;
}

/** The whole page of the player that shows a recorded run. */
export function Replay(): VNode {
  return (
    <div class="page replay">
      <main>
        <div class="middle">
          <Network />
        </div>
        <section class="panel" aria-label="Details">
          <Tabs
            name="Details"
            tabs={listTabs()}
            chosen={tab.value}
            choose={chooseTab}
          >
            <Details />
          </Tabs>
        </section>
      </main>
      <Player />
    </div>
  );
}

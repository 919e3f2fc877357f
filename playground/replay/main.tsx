/** The player of a recorded run. */
import { effect } from "@preact/signals";
import { render } from "preact";
import { listenToKeys } from "../page/keys.ts";
import {
  diagramClients,
  frame,
  notice,
  panels,
  type PanelTab,
  reachedMs,
  recipe,
  recorded,
  selected,
  speed,
  tab,
  words,
} from "../page/model.ts";
import { refreshPanels, seek, tick } from "../page/run.ts";
import { sayWhatFails } from "../page/trouble.ts";
import { Diagram } from "../views/diagram.tsx";
import { Log } from "../views/log.tsx";
import { Messages } from "../views/messages.tsx";
import { Stage } from "../views/network.tsx";
import { Player } from "../views/player.tsx";
import { arrange, layout } from "../views/stage.ts";
import { Tabs } from "../views/tabs.tsx";
import { layOutRecording } from "./layout.ts";
import { Legend } from "./legend.tsx";

/** The smallest radius of a node that has room for a label, in px. */
const LABELLED = 20;

/** Returns the tabs that have something to show in this recording. */
function tabs(): [PanelTab, string][] {
  const { hasPeers, hasLog } = recorded.value ?? {};
  const shown: [PanelTab, string][] = [["messages", "Messages"]];
  if (hasPeers || words.value?.clients.length) {
    shown.push(["diagram", "Diagram"]);
  }
  if (hasLog) shown.push(["log", "Log"]);
  return shown;
}

function choose(next: PanelTab): void {
  tab.value = next;
  refreshPanels();
}

function Network() {
  const { ended, tone, text } = notice.value ?? {};
  const isCrowded = layout.value.nodeRadius < LABELLED;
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

function Details() {
  if (tab.value === "messages") return <Messages />;
  if (tab.value === "diagram") return <Diagram />;
  const lines = panels.value?.log;
  return lines?.length === 0
    ? <p class="empty">Nothing yet. The nodes' stderr appears here.</p>
    : <Log all={lines} />;
}

function Replay() {
  return (
    <div class="page replay">
      <main>
        <div class="middle">
          <Network />
        </div>
        <section class="panel" aria-label="Details">
          <Tabs name="Details" tabs={tabs()} chosen={tab.value} choose={choose}>
            <Details />
          </Tabs>
        </section>
      </main>
      <Player />
    </div>
  );
}

sayWhatFails();
// The default recipe is the playground's Raft cluster, which has its own controls.
recipe.value = { workload: "", options: { seed: 0 } };
arrange.value = layOutRecording;
tab.value = "messages";
speed.value = 0.1;
render(<Replay />, document.getElementById("app")!);
seek({ atMs: Number(document.documentElement.dataset["startMs"]) });
listenToKeys();
effect(() => {
  // The time line marks the faults of the whole recording.
  reachedMs.value = frame.value?.endMs ?? 0;
  // Without clients, such a diagram would be empty.
  if (recorded.value?.hasPeers === false) diagramClients.value = true;
});
selected.subscribe((what) => {
  if (what?.kind === "message" && tab.peek() === "log") choose("messages");
});

let last = performance.now();
function animate(now: number): void {
  tick(Math.min(100, now - last));
  last = now;
  requestAnimationFrame(animate);
}
requestAnimationFrame(animate);

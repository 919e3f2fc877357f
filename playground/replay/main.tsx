/** The player of a recorded run. */
import { effect } from "@preact/signals";
import { render } from "preact";
import { listenToKeys } from "../page/keys.ts";
import { notice, panels, type PanelTab, speed, tab } from "../page/model.ts";
import { refreshPanels, seek, tick } from "../page/run.ts";
import { sayWhatFails } from "../page/trouble.ts";
import { Diagram } from "../views/diagram.tsx";
import { Log } from "../views/log.tsx";
import { Messages } from "../views/messages.tsx";
import { Network } from "../views/network.tsx";
import { Player } from "../views/player.tsx";
import { Story } from "../views/story.tsx";
import { Tabs } from "../views/tabs.tsx";

const TABS: readonly (readonly [PanelTab, string])[] = [
  ["messages", "Messages"],
  ["diagram", "Diagram"],
  ["log", "Log"],
];

function Details() {
  if (tab.value === "messages") return <Messages />;
  if (tab.value === "diagram") return <Diagram />;
  const lines = panels.value?.log;
  return lines?.length === 0
    ? <p class="empty">Nothing yet. The nodes' stderr appears here.</p>
    : <Log all={lines} />;
}

function Replay() {
  const choose = (next: PanelTab) => {
    tab.value = next;
    refreshPanels();
  };
  return (
    <div class="page replay">
      <main>
        <div class="middle">
          <Story />
          <Network />
        </div>
        <section class="panel" aria-label="Details">
          <Tabs name="Details" tabs={TABS} chosen={tab.value} choose={choose}>
            <Details />
          </Tabs>
        </section>
      </main>
      <Player />
    </div>
  );
}

sayWhatFails();
tab.value = "messages";
speed.value = 0.1;
render(<Replay />, document.getElementById("app")!);
seek({ atMs: Number(document.documentElement.dataset["startMs"]) });
listenToKeys();
effect(() => {
  if (notice.value?.ended) {
    notice.value = { tone: "plain", text: "This is the end of the recording." };
  }
});

let last = performance.now();
function frame(now: number): void {
  tick(Math.min(100, now - last));
  last = now;
  requestAnimationFrame(frame);
}
requestAnimationFrame(frame);

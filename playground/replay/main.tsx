/**
 * The entry point of the player that a report embeds to show a recorded run.
 */
import { computed, effect } from "@preact/signals";
import { render } from "preact";
import { startAnimation } from "../page/animation.ts";
import { listenToKeys } from "../page/keys.ts";
import {
  diagramClients,
  frame,
  reachedMs,
  recipe,
  recorded,
  selected,
  speed,
  tab,
} from "../page/model.ts";
import { seek, tick } from "../page/run.ts";
import { reportUnhandledErrors } from "../page/trouble.ts";
import { listBlamed } from "../views/blamed.ts";
import { keepFocus } from "../views/focus.ts";
import { chooseTab } from "../views/selection.ts";
import { arrange } from "../views/stage.ts";
import { layOutRecording } from "./layout.ts";
import { Replay } from "./page.tsx";

reportUnhandledErrors();
// Replace the default recipe, a Raft cluster, so that the page shows no
// controls for Raft.
recipe.value = { workload: "", options: { seed: 0 } };
arrange.value = layOutRecording;
tab.value = "messages";
speed.value = 0.1;
render(<Replay />, document.getElementById("app") ?? document.body);
seek({ atMs: Number(document.documentElement.dataset["startMs"]) });
listenToKeys();
keepFocus();
effect(() => {
  // The time line marks the faults of the whole recording.
  reachedMs.value = frame.value?.endMs ?? 0;
});
effect(() => {
  // If the nodes only talk to clients, a diagram without clients would be
  // empty.
  if (recorded.value?.hasPeers === false) diagramClients.value = true;
});
// This changes only once, with the first frame.
computed(() => listBlamed().length > 0).subscribe((hasBlamed) => {
  if (hasBlamed) chooseTab("failure");
});
// The log can't show a selected message.
selected.subscribe((target) => {
  if (target?.kind === "message" && tab.peek() === "log") chooseTab("messages");
});

startAnimation(tick);

/**
 * The line above the network that says what the user can do next. It is shown
 * while there is no notice.
 */
import type { VNode } from "preact";
import type { Intervention } from "../../lib/testing/sim/mod.ts";
import { plural } from "../../lib/util/plural.ts";
import type { Frame } from "../frame.ts";
import { leak } from "../lessons/leak.ts";
import { describeLinked } from "../linked_text.ts";
import { file, lastFile, openFile, runState } from "../page/files.ts";
import { beginLesson } from "../page/lesson.ts";
import { ownLesson } from "../page/links.ts";
import { formatMs } from "../page/format_ms.ts";
import {
  busy,
  changesUntil,
  interventions,
  panels,
  recipe,
  soughtMs,
  speed,
  tab,
  textFrame,
} from "../page/model.ts";
import { type RaftSituation, raftSituation } from "../page/raft_demo.ts";
import { hasTouchPointer } from "../page/device.ts";
import { runToEnd } from "../page/run.ts";
import { beginRaftDemo, isStartPage } from "../page/start_page.ts";
import { describeChange, describeMoment } from "./change_text.ts";
import { InlineButton, NextLesson, nextLesson } from "./inline_buttons.tsx";
import { faultKinds } from "./faults.ts";
import { groups } from "./groups.ts";
import { RaftStory } from "./raft_story.tsx";

/**
 * The workloads in which Gyre's nodes exchange their data through one central
 * node, the hub.
 */
const WORKLOADS_WITH_HUB = ["broadcast", "g-set", "g-counter", "pn-counter"];

/** The time after which another node has usually replaced a hub, in ms. */
const HUB_REPLACED_MS = 12_000;

/** Shows the most relevant hint, or the commentary on a Raft run. */
export function Prompt(): VNode {
  const situation = raftSituation.value;
  const targetMs = soughtMs.value;
  if (busy.value && targetMs !== undefined) {
    return <p class="soft">Going to {formatMs(targetMs)}…</p>;
  }
  // The commentary stays while a change reloads the run.
  if (busy.value && situation === undefined) {
    return <p class="soft">Loading…</p>;
  }
  if (showsIdleCode()) {
    return (
      <p>
        Press “Run” to watch “{file.value.name}”, or “Test” for its result.
        Until then, the picture shows other code.
      </p>
    );
  }
  if (isStartPage.value && interventions.value.length === 0) {
    return <ReaperIntroduction />;
  }
  if (isHubUnreachable()) {
    return (
      <p class="soft">
        These nodes send all news through n0. Those that can’t reach it need ten
        seconds or more until another node replaces it.
      </p>
    );
  }
  if (situation === undefined || textFrame.value === undefined) {
    return (
      <p class="soft">
        {generalHint()} <NextStepLinks />
      </p>
    );
  }
  return <Commentary situation={situation} frame={textFrame.value} />;
}

/** Whether the editor shows code that doesn't run, and that isn't from a lesson. */
function showsIdleCode(): boolean {
  return tab.value === "code" && runState.value === "not running" &&
    file.value.lesson === undefined;
}

/** Explains the start page's picture, and offers the next steps. */
function ReaperIntroduction(): VNode {
  const offersOther = nextLesson.value !== undefined &&
    nextLesson.value !== leak;
  return (
    <p>
      Three nodes ask a server that doesn’t exist. n1 and n2 reap their
      callbacks after 1.5 s. n0 waits an hour, so it leaks: see{" "}
      <InlineButton onClick={() => beginLesson(leak)}>
        {describeLinked({ lesson: leak.id })}
      </InlineButton>. {offersOther && <NextLesson />}
      {offersOther && " · "}
      <InlineButton onClick={beginRaftDemo}>
        Watch Raft elect a leader
      </InlineButton>
    </p>
  );
}

/** The commentary on a Raft run, followed by the user's next change. */
function Commentary(
  { situation, frame }: { situation: RaftSituation; frame: Frame },
): VNode {
  const [next] = comingChanges();
  // The invitation to crash the leader mentions coming changes itself.
  const isInvitation = situation.step === "crash";
  return (
    <div class="told">
      <RaftStory situation={situation} frame={frame} />
      {next && !isInvitation && (
        <small>
          Your next change follows at {describeMoment(next)}:{" "}
          {describeChange(next, undefined)}
        </small>
      )}
    </div>
  );
}

/** Returns the user's changes after the current moment. */
function comingChanges(): Intervention[] {
  const past = changesUntil(textFrame.value?.nowMs ?? 0);
  return interventions.value.slice(past.length);
}

/** Whether a recent change keeps some of Gyre's nodes from their hub, which is the first node. */
function isHubUnreachable(): boolean {
  const { source, workload } = recipe.value;
  const runsUserCode = source !== undefined;
  if (runsUserCode || !WORKLOADS_WITH_HUB.includes(workload)) return false;
  const { nodes = [], nowMs = 0 } = textFrame.value ?? {};
  const changedMs = changesUntil(nowMs).at(-1)?.atMs;
  if (changedMs === undefined) return false;
  if (nowMs - changedMs >= HUB_REPLACED_MS) return false;
  // Two nodes need no hub.
  if (nodes.length <= 2) return false;
  return nodes[0]?.state === "down" || groups.value.length > 1;
}

function generalHint(): string {
  const joining = textFrame.value?.nodes.find(({ state }) =>
    state === "joining"
  );
  if (joining !== undefined) {
    return `${joining.id} keeps nothing on disk, so it has lost its memory, and joins the others as a new member.`;
  }
  const coming = comingChanges().length;
  if (coming > 0) {
    return `${plural(coming, "more change")} will follow as the run goes on.`;
  }
  const hasRandomFaults = faultKinds(recipe.value.options).length > 0;
  if (hasRandomFaults && panels.value?.faults.length === 0) {
    return "Random faults will come later. At a higher speed, you see them sooner.";
  }
  // The run's lesson is offered as the next one until the user completes it.
  const isUncompletedLesson = ownLesson.value !== undefined &&
    ownLesson.value === nextLesson.value;
  if (isUncompletedLesson && interventions.value.length === 0) {
    return "This run belongs to a lesson.";
  }
  const verb = hasTouchPointer() ? "Tap" : "Click";
  return `${verb} a node, a line or a message to change something.`;
}

/**
 * The links after the hint, which lead to a lesson, to the user's node, or to
 * the end of the run.
 */
function NextStepLinks(): VNode | null {
  if (ownLesson.value !== undefined) {
    return (
      <>
        <NextLesson />
        {nextLesson.value && " · "}
        <BackLink />
      </>
    );
  }
  if (recipe.value.source === undefined) return <NextLesson />;
  if (speed.value === Infinity || textFrame.value?.ended) return null;
  return <InlineButton onClick={runToEnd}>Run to the end</InlineButton>;
}

/**
 * A link from a lesson's run back to the file that the user edited last, or to
 * the start page.
 */
function BackLink(): VNode {
  const last = lastFile.value;
  if (!last) return <a class="do" href="#">To the start page</a>;
  const open = () => {
    openFile(last);
    tab.value = "code";
  };
  return <InlineButton onClick={open}>Back to your node</InlineButton>;
}

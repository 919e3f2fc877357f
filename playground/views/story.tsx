/**
 * The line above the network. It shows a notice about what has happened, or
 * else a prompt for what to do next.
 */
import type { VNode } from "preact";
import { LESSONS } from "../lessons/mod.ts";
import type { Linked } from "../linked.ts";
import { describeLinked } from "../linked_text.ts";
import { showCause, showEvidence } from "../page/causes.ts";
import { beginLesson } from "../page/lesson.ts";
import { addHistoryEntry, ownLesson } from "../page/links.ts";
import {
  interventions,
  lesson,
  type Notice,
  notice,
  panels,
  settings,
} from "../page/model.ts";
import { isStuck } from "../page/raft_demo.ts";
import { begin, runToEnd, seek, togglePlay } from "../page/run.ts";
import { InlineButton } from "./inline_buttons.tsx";
import { faultKinds } from "./faults.ts";
import { Prompt } from "./prompt.tsx";

/**
 * Shows the current notice or prompt in a live region, which screen readers
 * announce.
 */
export function Story(): VNode {
  const shown = notice.value;
  const promptTone = isStuck.value ? "plain" : "";
  const tone = shown?.tone ?? promptTone;
  // A lesson gives its own instructions, so it needs no prompt unless the run
  // is stuck.
  const hasPrompt = lesson.value === undefined || isStuck.value;
  return (
    <div class={`story ${tone}`} role={tone === "bad" ? "alert" : "status"}>
      {shown && <NoticeView shown={shown} />}
      {!shown && hasPrompt && <Prompt />}
    </div>
  );
}

function NoticeView({ shown }: { shown: Notice }): VNode {
  const { tone, ended } = shown;
  const hasPassed = ended && tone === "good";
  const remark = hasPassed ? panels.value?.remark : undefined;
  const remarks = remark ? [remark] : [];
  const details = shown.details ?? remarks;
  return (
    <>
      <p>
        <Headline shown={shown} />
        {details.length > 0 && <Details parts={details} shown={shown} />}
      </p>
      {hasPassed && wasEasyRun() && (
        <button type="button" class="button small" onClick={tryPartitions}>
          Try it with partitions
        </button>
      )}
      {ended && (
        <button type="button" class="button small" onClick={togglePlay}>
          Continue the run
        </button>
      )}
      <button
        type="button"
        class="button small quiet"
        aria-label="Close the message"
        onClick={() => notice.value = undefined}
      >
        ✕
      </button>
    </>
  );
}

/** Shows a notice's text. That of a violation is a button that shows the cause. */
function Headline({ shown: { text, violation } }: { shown: Notice }): VNode {
  if (violation === undefined) return <strong>{text}</strong>;
  return (
    <button
      type="button"
      class="cause"
      title="Show it in the network"
      onClick={() => showCause(violation)}
    >
      <strong>{text}</strong>
    </button>
  );
}

/** Shows a notice's small print, which consists of text and links. */
function Details(
  { parts, shown }: { parts: readonly Linked[]; shown: Notice },
): VNode {
  const renderPart = (part: Linked, index: number) => {
    if (typeof part === "string") return part;
    return (
      <InlineButton key={index} onClick={() => follow(part, shown)}>
        {describeLinked(part)}
      </InlineButton>
    );
  };
  return (
    <small title={parts.map(describeLinked).join("")}>
      {parts.map(renderPart)}
    </small>
  );
}

/** Follows a link in a notice to a message, a lesson or a moment. */
async function follow(
  link: Exclude<Linked, string>,
  shown: Notice,
): Promise<void> {
  if ("m" in link) {
    if (shown.violation !== undefined) {
      await showEvidence(shown.violation, link.m);
    }
  } else if ("lesson" in link) {
    const target = LESSONS.find(({ id }) => id === link.lesson);
    if (target) await beginLesson(target);
  } else {
    await seek({ atMs: link.atMs });
    notice.value = shown; // seeking has closed the notice
  }
}

/** Whether several of the user's own nodes have run without any faults or changes. */
function wasEasyRun(): boolean {
  const { source, options } = settings.value;
  const isOwnCode = source !== undefined && ownLesson.value === undefined;
  const isUndisturbed = faultKinds(options).length === 0 &&
    interventions.value.length === 0;
  return isOwnCode && options.nodes !== 1 && isUndisturbed;
}

/** Runs the same nodes with random partitions. */
async function tryPartitions(): Promise<void> {
  const { options, ...run } = settings.value;
  addHistoryEntry();
  await begin({ ...run, options: { ...options, faults: ["partition"] } });
  runToEnd();
}

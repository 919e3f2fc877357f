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
import { isStuck } from "../page/opening.ts";
import { begin, runToEnd, seek, togglePlay } from "../page/run.ts";
import { Do } from "./do.tsx";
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
      {shown && <NoticeText shown={shown} />}
      {!shown && hasPrompt && <Prompt />}
    </div>
  );
}

function NoticeText({ shown }: { shown: Notice }): VNode {
  const { text, tone, violation, ended } = shown;
  const hasPassed = ended && tone === "good";
  const remark = hasPassed ? panels.value?.remark : undefined;
  const remarks = remark ? [remark] : [];
  const details = shown.details ?? remarks;
  return (
    <>
      <p>
        {violation === undefined ? <strong>{text}</strong> : (
          <button
            type="button"
            class="cause"
            title="Show it in the network"
            onClick={() => showCause(violation)}
          >
            <strong>{text}</strong>
          </button>
        )}
        {details.length > 0 && (
          <small title={details.map(describeLinked).join("")}>
            {details.map((part, index) =>
              typeof part === "string" ? part : (
                <Do
                  key={index}
                  act={() => follow(part, shown)}
                >
                  {describeLinked(part)}
                </Do>
              )
            )}
          </small>
        )}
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
  return source !== undefined && ownLesson.value === undefined &&
    options.nodes !== 1 && faultKinds(options).length === 0 &&
    interventions.value.length === 0;
}

/** Runs the same nodes with random partitions. */
async function tryPartitions(): Promise<void> {
  const { options, ...run } = settings.value;
  addHistoryEntry();
  await begin({ ...run, options: { ...options, faults: ["partition"] } });
  runToEnd();
}

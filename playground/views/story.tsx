/** The sentence above the network: what has happened, and what to do next. */
import { plural } from "../../lib/util/plural.ts";
import { LESSONS } from "../lessons/mod.ts";
import { file, lastFile, openFile, runState } from "../page/files.ts";
import { beginLesson } from "../page/lesson.ts";
import { addEntry, ownLesson } from "../page/links.ts";
import {
  busy,
  changesUntil,
  interventions,
  lesson,
  ms,
  notice,
  panels,
  recipe,
  settings,
  soughtMs,
  speed,
  tab,
  words,
} from "../page/model.ts";
import { isStuck, opening } from "../page/opening.ts";
import { hasFinger } from "../page/pointer.ts";
import { type Linked, wordsOf } from "../linked.ts";
import { showCause, showEvidence } from "../page/causes.ts";
import { begin, runToEnd, seek, togglePlay } from "../page/run.ts";
import { textOf, timeOf } from "./changes.tsx";
import { Do, NextLesson, nextLesson } from "./do.tsx";
import { kindsOf } from "./faults.ts";
import { groups } from "./groups.ts";
import { RaftStory } from "./raft_story.tsx";

export function Story() {
  const said = notice.value;
  return (
    <div
      class={`story ${said?.tone ?? (isStuck.value ? "plain" : "")}`}
      role={said?.tone === "bad" ? "alert" : "status"}
    >
      {said ? <Said /> : lesson.value && !isStuck.value ? null : <Prompt />}
    </div>
  );
}

function Said() {
  const { text, tone, violation, ended, ...said } = notice.value!;
  const remark = tone === "good" && ended && panels.value?.remark;
  const details = said.details ?? (remark ? [remark] : []);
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
          <small title={details.map(wordsOf).join("")}>
            {details.map((part, i) => <Link key={i} part={part} />)}
          </small>
        )}
      </p>
      {ended && tone === "good" && isUntested() && (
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

/** A part of an explanation, as a link if it has a target. */
function Link({ part }: { part: Linked }) {
  if (typeof part === "string") return <>{part}</>;
  const follow = async () => {
    const said = notice.value;
    if ("m" in part) return showEvidence(said!.violation!, part.m);
    if ("lesson" in part) return beginLesson(LESSONS[part.lesson - 1]!);
    await seek({ atMs: part.atMs });
    notice.value = said;
  };
  return <Do act={follow}>{wordsOf(part)}</Do>;
}

/** Opens the file that the user has edited last. */
function backToFile(): void {
  openFile(lastFile.value!);
  tab.value = "code";
}

/** Whether the user's own nodes have had an easy run. */
function isUntested(): boolean {
  const { source, options } = settings.value;
  return source !== undefined && ownLesson.value === undefined &&
    options.nodes !== 1 && kindsOf(options).length === 0 &&
    interventions.value.length === 0;
}

/** Runs the same nodes with random partitions. */
async function tryPartitions(): Promise<void> {
  const { options, ...run } = settings.value;
  addEntry();
  await begin({ ...run, options: { ...options, faults: ["partition"] } });
  runToEnd();
}

/** The workloads whose nodes exchange their data through one of them. */
const STARS = ["broadcast", "g-set", "g-counter", "pn-counter"];

/** The time after which another node has usually replaced it, in ms. */
const REPLACED_MS = 12_000;

/** Whether the library's nodes can't reach the one that passes everything on. */
function lacksHub(): boolean {
  const { source, workload } = recipe.value;
  const { nodes: [hub, ...others] = [], nowMs = 0 } = words.value ?? {};
  const { atMs = -Infinity } = changesUntil(nowMs).at(-1) ?? {};
  return source === undefined && nowMs - atMs < REPLACED_MS &&
    STARS.includes(workload) &&
    others.length > 1 && (hub!.state === "down" || groups.value.length > 1);
}

function Prompt() {
  const at = opening.value;
  const nowMs = words.value?.nowMs ?? 0;
  const coming = interventions.value.length - changesUntil(nowMs).length;
  const joining = words.value?.nodes.find(({ state }) => state === "joining");
  if (busy.value && (at === undefined || soughtMs.value !== undefined)) {
    const { value: to } = soughtMs;
    return (
      <p class="soft">
        {to === undefined ? "Loading…" : `Going to ${ms(to)}…`}
      </p>
    );
  }
  if (
    tab.value === "code" && runState.value === "not running" &&
    file.value.lesson === undefined
  ) {
    return (
      <p>
        Press “Run” to watch “{file.value.name}”, or “Test” for its result.
        Until then, the picture shows other code.
      </p>
    );
  }
  if (lacksHub()) {
    return (
      <p class="soft">
        These nodes send all news through n0. Those that can’t reach it need ten
        seconds or more until another node replaces it.
      </p>
    );
  }
  if (at !== undefined) {
    const next = interventions.value.at(-coming);
    return (
      <div class="told">
        <RaftStory at={at} />
        {coming > 0 && at.step !== "crash" && (
          <small>
            Your next change follows at {timeOf(next!)}:{" "}
            {textOf(next!, undefined)}
          </small>
        )}
      </div>
    );
  }
  return (
    <p class="soft">
      {joining !== undefined
        ? `${joining.id} keeps nothing on disk, so it has lost its memory, and joins the others as a new member.`
        : coming > 0
        ? `${plural(coming, "more change")} will follow as the run goes on.`
        : kindsOf(recipe.value.options).length > 0 &&
            panels.value?.faults.length === 0
        ? "Random faults will come later. At a higher speed, you see them sooner."
        : ownLesson.value && ownLesson.value === nextLesson.value &&
            interventions.value.length === 0
        ? "This run belongs to a lesson."
        : `${
          hasFinger() ? "Tap" : "Click"
        } a node, a line or a message to change something.`}{" "}
      {recipe.value.source === undefined || ownLesson.value
        ? (
          <>
            <NextLesson />
            {ownLesson.value && (
              <>
                {nextLesson.value && " · "}
                {lastFile.value
                  ? <Do act={backToFile}>Back to your node</Do>
                  : <a class="do" href="#">To the start page</a>}
              </>
            )}
          </>
        )
        : speed.value !== Infinity && !words.value?.ended && (
          <Do act={runToEnd}>
            Run to the end
          </Do>
        )}
    </p>
  );
}

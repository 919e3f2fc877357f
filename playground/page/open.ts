/**
 * Starts the page with the run in its address or, if there is none, with the
 * start page.
 */
import type { LinkedRun } from "../../lib/testing/sim/link.ts";
import { errorMessage } from "../../lib/util/describe_error.ts";
import type { Broken } from "../frame.ts";
import type { Lesson } from "../lessons/lesson.ts";
import { LESSONS } from "../lessons/mod.ts";
import { findLessonOfRun, lessonAppliesTo } from "../lessons/of_run.ts";
import { activeUntil, withoutInterventions } from "../runs.ts";
import { showCause, showEvidence } from "./causes.ts";
import { isStored, openSource, ranId } from "./files.ts";
import { showLesson } from "./lesson.ts";
import { type Link, readAddress } from "./links.ts";
import {
  diagramClients,
  notice,
  playing,
  speed,
  tab,
  violationNotice,
  violations,
} from "./model.ts";
import { begin, goToFirstViolation, seek } from "./run.ts";
import { beginStartPage } from "./start_page.ts";
import { reducesMotion } from "./device.ts";
import {
  readViewBeforeReload,
  restoreAndTrackView,
  type View,
} from "./view.ts";

/** The time for which a new run may be searched for a violation, in ms. */
const SEARCH_MS = 2000;
/**
 * The time for that search if the link was made at a violation, so that one is
 * known to exist, in ms.
 */
const LONG_SEARCH_MS = 20_000;
/**
 * If a link's time is at most this many ms before a violation, the link shows
 * the wrong reply. Otherwise, it shows an earlier message that is evidence.
 */
const REPLY_MS = 1000;
/** A link's time is rounded, so it counts as a violation's time within this distance, in ms. */
const TOLERANCE_MS = 1;
/** A run that lasts at most this many ms plays at a lower speed. */
const SHORT_RUN_MS = 10_000;
/** The speeds at which runs play by default, as fractions of real time. */
const SHORT_RUN_SPEED = 0.1;
const LONG_RUN_SPEED = 0.25;

/** Opens the page. */
export async function openPage(): Promise<void> {
  const view = readViewBeforeReload();
  let link: Link | undefined;
  try {
    link = await readAddress();
  } catch (error) {
    await openStartPage(view);
    const text = `${errorMessage(error)}. This is another run.`;
    notice.value = { tone: "bad", text };
    return;
  }
  await (link ? openLink(link, view) : openStartPage(view));
}

async function openStartPage(view: View | undefined): Promise<void> {
  restoreAndTrackView(view);
  await beginStartPage();
}

/**
 * Loads a link's run, and goes to the link's time. After a reload, also
 * restores the previous `view`.
 */
async function openLink(link: Link, view: View | undefined): Promise<void> {
  const { run, atMs, step } = link;
  const lessonOfRun = findLessonOfRun(withoutInterventions(run));
  restorePage(link, view, lessonOfRun);
  if (link.isBroken) {
    const isFound = await openViolation(link);
    if (isFound) return;
  }

  const start = atMs === undefined ? { step: 0 } : { atMs, step };
  const first = await begin(run, start);
  if (first === undefined) {
    if (run.source !== undefined) tab.value = "code"; // to show the error
    return;
  }
  const canResume = !first.ended && notice.value === undefined;
  if (view?.isPlaying && canResume) {
    playing.value = true;
    return;
  }
  // A lesson, or a link to a certain time, stays paused.
  if (lessonOfRun === undefined && atMs === undefined) {
    await showViolationOrPlay();
  }
}

/**
 * Goes to the run's first violation, or else plays the run. A link without a
 * time, such as one from the command line, is usually about a failure.
 */
async function showViolationOrPlay(): Promise<void> {
  const isFound = await goToFirstViolation(SEARCH_MS);
  if (!isFound && !reducesMotion()) playing.value = true;
}

/** Opens the file, the lesson and the tab, and sets the speed. */
function restorePage(
  link: Link,
  view: View | undefined,
  lessonOfRun: Lesson | undefined,
): void {
  const { run } = link;
  // Before a reload, the user may have changed the code that runs.
  if (view && isStored(view.ran)) ranId.value = view.ran;
  else if (run.source !== undefined) openSource(run.source, run.workload);
  const lesson = chooseLesson(link, view, lessonOfRun);
  showLesson(lesson);
  tab.value = link.tab ?? "nodes";
  diagramClients.value = link.hasClients;
  restoreAndTrackView(view);
  speed.value = link.speed ?? lesson?.speed ?? defaultSpeed(run);
}

function chooseLesson(
  { run, isClosed }: Link,
  view: View | undefined,
  lessonOfRun: Lesson | undefined,
): Lesson | undefined {
  // Before a reload, a lesson may have been open with the user's own code.
  if (view !== undefined) return LESSONS.find(({ id }) => id === view.lesson);
  if (lessonOfRun === undefined || isClosed) return undefined;
  return lessonAppliesTo(lessonOfRun, run) ? lessonOfRun : undefined;
}

/** Opens a link to a violation, or to its cause. Returns whether the violation was found. */
async function openViolation({ run, atMs = 0, step }: Link): Promise<boolean> {
  // Showing a violation may switch tabs, so the link's tab is restored at the end.
  const linkedTab = tab.value;
  if (await begin(run) === undefined) return false;
  notice.value = { tone: "plain", text: "Looking for the wrong answer…" };
  if (!await goToFirstViolation(LONG_SEARCH_MS)) return false;
  const violation = violations.value.find((candidate) =>
    candidate.atMs >= atMs - TOLERANCE_MS
  );
  if (violation === undefined) return false;
  const linksToCause = atMs < violation.atMs - TOLERANCE_MS;
  if (linksToCause) {
    await selectMessageAt(atMs, violation);
    await seek({ atMs, step });
    notice.value = violationNotice(violation);
  }
  tab.value = linkedTab;
  return true;
}

/**
 * Selects the message that a link most likely showed. Links don't store the
 * selection, so it is guessed from the link's time.
 */
function selectMessageAt(atMs: number, violation: Broken): Promise<void> {
  // The evidence is the first message that the explanation refers to, by its
  // number `m`.
  const evidence = violation.details.find((part) =>
    typeof part === "object" && "m" in part
  );
  const isBeforeReply = atMs < violation.atMs - REPLY_MS;
  return evidence && isBeforeReply
    ? showEvidence(violation.event, evidence.m)
    : showCause(violation.event);
}

/** Returns a speed at which a run takes a minute or two. */
function defaultSpeed({ options }: LinkedRun): number {
  return activeUntil(options) <= SHORT_RUN_MS
    ? SHORT_RUN_SPEED
    : LONG_RUN_SPEED;
}

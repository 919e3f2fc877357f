/** Opens the run in the page's address, or the first one. */
import { LESSONS } from "../lessons/mod.ts";
import { describes, lessonOf } from "../lessons/of_run.ts";
import { activeUntil, OPENING } from "../runs.ts";
import { showLesson } from "./lesson.ts";
import { type Linked, readAddress } from "./links.ts";
import {
  diagramClients,
  notice,
  noticeOf,
  playing,
  speed,
  tab,
  violations,
} from "./model.ts";
import { isStored, openSource, ranId } from "./files.ts";
import { showCause, showEvidence } from "./causes.ts";
import { begin, goToFirstViolation, seek } from "./run.ts";
import { reducesMotion } from "./theme.ts";
import { keepView, viewBefore } from "./view.ts";

/** The time for which a new run may be searched for a violation, in ms. */
const SEARCH_MS = 2000;
/** The same if the link was made at a violation, so that there is one. */
const KNOWN_MS = 20_000;

/** The time before a violation from which a link shows its reply, and not an earlier cause, in ms. */
const REPLY_MS = 1000;

/** Opens the page. */
export async function open(): Promise<void> {
  let linked: Linked | undefined;
  let wrong: string | undefined;
  try {
    linked = await readAddress();
  } catch (error) {
    wrong = (error as Error).message;
  }
  if (linked === undefined) {
    keepView();
    await begin(OPENING);
    playing.value = !reducesMotion();
    if (wrong !== undefined) {
      notice.value = { tone: "bad", text: `${wrong}. This is another run.` };
    }
    return;
  }
  await openLinked(linked);
}

async function openLinked(linked: Linked): Promise<void> {
  const { run, atMs, step, speed: shared } = linked;
  const { interventions: _, ...options } = run.options;
  const known = lessonOf({ ...run, options });
  // Before a reload, a lesson may have been open with the user's own code.
  const lesson = viewBefore !== undefined
    ? LESSONS.find(({ id }) => id === viewBefore!.lesson)
    : known && !linked.isClosed && describes(known, run)
    ? known
    : undefined;
  // Before a reload, the user may have changed the code that runs.
  if (isStored(viewBefore?.ran)) ranId.value = viewBefore!.ran;
  else if (run.source !== undefined) openSource(run.source, run.workload);
  showLesson(lesson);
  tab.value = linked.tab ?? "nodes";
  diagramClients.value = linked.hasClients;
  keepView();
  speed.value = shared ?? lesson?.speed ?? speedOf(run.options.durationMs);
  if (linked.isBroken && await openViolation(linked)) return;
  const made = await begin(
    run,
    atMs === undefined ? { step: 0 } : { atMs, step },
  );
  // The message is about the code.
  if (made === undefined && run.source !== undefined) tab.value = "code";
  if (made === undefined) return;
  if (viewBefore?.isPlaying && !made.ended && notice.value === undefined) {
    playing.value = true;
    return;
  }
  if (known !== undefined || atMs !== undefined) return;
  if (await goToFirstViolation(SEARCH_MS)) return;
  if (!reducesMotion()) playing.value = true;
}

/** Opens a link to a violation, or to its cause. Returns whether the violation was found. */
async function openViolation(
  { run, atMs = 0, step }: Linked,
): Promise<boolean> {
  const { value: shown } = tab;
  if (await begin(run) === undefined) return false;
  notice.value = { tone: "plain", text: "Looking for the wrong answer…" };
  if (!await goToFirstViolation(KNOWN_MS)) return false;
  const broken = violations.value.find((one) => one.atMs >= atMs - 1);
  if (broken === undefined) return false;
  if (atMs < broken.atMs - 1) {
    const lost = broken.details.find((part) =>
      typeof part === "object" && "m" in part
    );
    await (lost && atMs < broken.atMs - REPLY_MS
      ? showEvidence(broken.event, lost.m)
      : showCause(broken.event));
    await seek({ atMs, step });
    notice.value = noticeOf(broken);
  }
  tab.value = shown;
  return true;
}

/** Returns a speed at which a run takes about a minute. */
function speedOf(durationMs = activeUntil({ seed: 0 })): number {
  return durationMs <= 10_000 ? 0.1 : 0.25;
}

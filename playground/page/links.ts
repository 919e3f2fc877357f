/**
 * Keeps the page's address up to date, so that it is always a link to the
 * current run and moment.
 */
import { computed } from "@preact/signals";
import {
  decodeLink,
  encodeLink,
  type LinkedRun,
} from "../../lib/testing/sim/link.ts";
import type { Intervention } from "../../lib/testing/sim/mod.ts";
import { findLessonOfRun } from "../lessons/of_run.ts";
import { pointOf } from "../protocol.ts";
import { addInterventions } from "../runs.ts";
import { formatLinkView, type LinkView, parseLinkView } from "./link_view.ts";
import {
  address,
  diagramClients,
  frame,
  lesson,
  notice,
  recipe,
  soughtMs,
  speed,
  tab,
} from "./model.ts";
import { isInReport } from "./storage.ts";
import { forgetView, isLeaving } from "./view_storage.ts";

/** The minimum interval between two changes of the address, in ms. Browsers refuse more frequent ones. */
const INTERVAL_MS = 300;

/** A link's contents. */
export interface Link extends LinkView {
  run: LinkedRun;
}

/** The lesson that the current run belongs to, even if the lesson is closed. */
export const ownLesson = computed(() => findLessonOfRun(recipe.value));

/** The interventions that the next write puts into the address. */
let latestChanges: readonly Intervention[] = [];
let isWriteScheduled = false;

/** Reads the page's address; `undefined` if it contains no run. */
export async function readAddress(): Promise<Link | undefined> {
  const { hash } = location;
  if (hash.length <= "#".length) return undefined;
  return { run: await decodeLink(hash), ...parseLinkView(hash) };
}

/** Returns a copy of the current run that has the given interventions. */
export function withInterventions(changes: readonly Intervention[]): LinkedRun {
  return addInterventions(recipe.value, changes);
}

/**
 * Adds an entry to the browser's history, so that "Back" returns to the current
 * run.
 */
export function addHistoryEntry(): void {
  if (!isInReport()) history.pushState(history.state, "", location.href);
}

/** Reloads the page, because the user has changed the address. */
export function openAddress(): void {
  forgetView(); // this also keeps the current run from replacing the address
  location.reload();
}

/**
 * Puts the run and the current view into the page's address. A page that is part
 * of a report leaves its address alone.
 */
export async function writeAddress(
  changes: readonly Intervention[],
): Promise<void> {
  latestChanges = changes;
  if (isInReport()) return;
  const run = await encodeLink(withInterventions(changes));
  // During a seek, the current frame is only an intermediate one, which a
  // reload should not return to.
  const isSeeking = soughtMs.value !== undefined;
  if (isLeaving() || isSeeking) return;
  const hash = `#${run}${formatCurrentView()}`;
  if (location.hash !== hash) history.replaceState(history.state, "", hash);
  address.value = location.href;
}

/** Calls {@linkcode writeAddress} a little later, once for many calls. */
export function writeAddressSoon(changes: readonly Intervention[]): void {
  latestChanges = changes;
  if (isWriteScheduled) return;
  isWriteScheduled = true;
  setTimeout(() => {
    isWriteScheduled = false;
    writeAddress(latestChanges);
  }, INTERVAL_MS);
}

function formatCurrentView(): string {
  const point = frame.value ? pointOf(frame.value) : undefined;
  const isLessonClosed = ownLesson.value !== undefined &&
    lesson.value === undefined;
  return formatLinkView({
    atMs: point?.atMs ?? 0,
    step: point?.step ?? Infinity, // the last step at that time
    speed: speed.value,
    tab: tab.value,
    isClosed: isLessonClosed,
    hasClients: diagramClients.value,
    isBroken: notice.value?.violation !== undefined,
  });
}

/** The page's address, which contains the run and the time that the page shows. */
import { computed } from "@preact/signals";
import type { Intervention, LinkedRun } from "../../lib/testing/sim/mod.ts";
import { decodeLink, encodeLink } from "../../lib/testing/sim/link.ts";
import { lessonOf } from "../lessons/of_run.ts";
import { pointOf } from "../protocol.ts";
import {
  address,
  diagramClients,
  frame,
  lesson,
  notice,
  type PanelTab,
  recipe,
  soughtMs,
  speed,
  SPEEDS,
  tab,
} from "./model.ts";
import { forgetView, isLeaving } from "./storage.ts";

/**
 * The part of a link that contains the time, in ms, the speed, the number of the tab,
 * the sum of the flags, and the number of steps if more of them follow at that time:
 * `@1500..0.25..2..1..830`. Readers of runs skip an `@` with digits and dots.
 */
const MOMENT = /@([\d.]*)$/;
/** URL flag for a closed lesson. */
const CLOSED = 1;
/** URL flag for clients in the diagram. */
const CLIENTS = 2;
/** The flag if the page shows the message about a violation, at its time or at its cause. */
const BROKEN = 4;
/** The tabs by their numbers in links. */
const TABS: readonly PanelTab[] = [
  "nodes",
  "messages",
  "diagram",
  "logs",
  "log",
  "code",
];
/** Stands for full speed in a link. */
const FULL = 0;
/** The minimum interval between two changes of the address, in ms. Browsers refuse more frequent ones. */
const INTERVAL_MS = 300;

/** A link's contents. */
export interface Linked {
  run: LinkedRun;
  /** The time to show, in ms. */
  atMs: number | undefined;
  /** The number of steps, if more of them follow at that time. */
  step: number;
  speed: number | undefined;
  tab: PanelTab | undefined;
  /** Whether the lesson of the run stays closed. */
  isClosed: boolean;
  /** Whether the diagram contains clients. */
  hasClients: boolean;
  /** Whether the page shows the message about a violation, at its time or at its cause. */
  isBroken: boolean;
}

/** Reads the page's address; `undefined` if it contains no run. */
export async function readAddress(): Promise<Linked | undefined> {
  if (location.hash.length < 2) return undefined;
  const [, view = ""] = MOMENT.exec(location.hash) ?? [];
  const [atMs, factor, tab = 0, flags = 0, step = Infinity] = view.split("..")
    .map((text) => text === "" ? undefined : parseFloat(text));
  const shared = factor === FULL ? Infinity : factor;
  return {
    run: await decodeLink(location.hash),
    atMs,
    step,
    speed: SPEEDS.find((one) => one === shared),
    tab: TABS[tab],
    isClosed: (flags & CLOSED) > 0,
    hasClients: (flags & CLIENTS) > 0,
    isBroken: (flags & BROKEN) > 0,
  };
}

/** Returns the run with interventions. */
export function withInterventions(done: readonly Intervention[]): LinkedRun {
  const { options, ...rest } = recipe.value;
  return {
    ...rest,
    options: done.length === 0 ? options : { ...options, interventions: done },
  };
}

/** Begins another entry in the browser's history, so that "Back" returns to the current run. */
export function addEntry(): void {
  if (location.protocol === "about:") return;
  history.pushState(history.state, "", location.href);
}

/** Opens the address again, which the user has changed. */
export function openAddress(): void {
  forgetView(); // nor may the current run replace the address
  location.reload();
}

/** The lesson of the current run. */
export const ownLesson = computed(() => lessonOf(recipe.value));

let waiting: Promise<void> | undefined;
let latest: readonly Intervention[] = [];

/** Puts the run and the current time into the page's address. */
export async function writeAddress(
  done: readonly Intervention[],
): Promise<void> {
  latest = done;
  if (location.protocol === "about:") return; // a recording has no address
  const link = await encodeLink(withInterventions(latest));
  const { atMs: nowMs, step = 0 } = frame.value
    ? pointOf(frame.value)
    : { atMs: 0 };
  // A reload must not stop where the run only passes.
  const isOnTheWay = soughtMs.value !== undefined;
  const atMs = Math.round(nowMs * 1000) / 1000;
  const factor = speed.value === Infinity ? FULL : speed.value;
  const view = [TABS.indexOf(tab.value), flags(), step];
  while (view.at(-1) === 0) view.pop();
  const hash = `#${link}@${[atMs > 0 ? atMs : "", factor, ...view].join("..")}`;
  if (isLeaving || isOnTheWay) return;
  if (location.hash !== hash) history.replaceState(history.state, "", hash);
  address.value = location.href;
}

/** Returns the sum of the flags for the current view. */
function flags(): number {
  const isClosed = lesson.value === undefined && ownLesson.value !== undefined;
  const isBroken = notice.value?.violation !== undefined;
  return (isClosed ? CLOSED : 0) + (diagramClients.value ? CLIENTS : 0) +
    (isBroken ? BROKEN : 0);
}

/** Does the same a little later, once for many calls. */
export function writeAddressSoon(done: readonly Intervention[]): void {
  latest = done;
  waiting ??= new Promise<void>((resolve) =>
    setTimeout(() => {
      waiting = undefined;
      resolve(writeAddress(latest));
    }, INTERVAL_MS)
  );
}

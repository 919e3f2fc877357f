/**
 * The state of the playground's page, as signals that the views read.
 *
 * A "run" is a simulation of a cluster. Its "recipe" is the workload, the
 * options and the nodes' code, and "interventions" are the user's changes to
 * it, such as crashes.
 */
import { computed, signal } from "@preact/signals";
import type { Intervention } from "../../lib/testing/sim/mod.ts";
import type { LinkedRun } from "../../lib/testing/sim/link.ts";
import type { Failure } from "../failure.ts";
import type { Broken, Frame } from "../frame.ts";
import type { Lesson } from "../lessons/lesson.ts";
import type { Linked } from "../linked.ts";
import type { MessageDetails, Panels } from "../panels.ts";
import { RAFT_DEMO } from "../runs.ts";

/** The node, message or link that the user has selected. */
export type Selected =
  | { kind: "node"; id: string }
  | { kind: "message"; m: number }
  | { kind: "link"; src: string; dest: string };

/** The sentence above the network. */
export interface Notice {
  tone: "plain" | "good" | "bad";
  text: string;
  /** Details, in smaller type. */
  details?: readonly Linked[];
  /** A shorter text, for a place that shows it in one line with the details. */
  title?: string;
  /**
   * The index of the trace event of the violation that the notice describes.
   */
  violation?: number;
  /** Whether the run has ended, and the user can extend it. */
  ended?: boolean;
}

/** A tab of the panel. */
export type PanelTab =
  | "nodes"
  | "messages"
  | "diagram"
  | "log"
  | "logs"
  | "failure"
  | "code";

/** Speeds, in simulated ms per ms. */
export const SPEEDS = [0.01, 0.02, 0.05, 0.1, 0.25, 0.5, 1, 2, 5, 10, Infinity];

/** The run, without its interventions. */
export const recipe = signal<LinkedRun>(RAFT_DEMO);
/**
 * The run as the user set it up. It differs from `recipe` once the run has been
 * extended past its end.
 */
export const settings = signal<LinkedRun>(RAFT_DEMO);
export const interventions = signal<readonly Intervention[]>([]);
/**
 * Earlier versions of `interventions`, one for each change that can be undone.
 */
export const undoStack = signal<readonly (readonly Intervention[])[]>([]);

/**
 * Returns the interventions up to a time. Later interventions exist if the user
 * has gone back in time.
 */
export function changesUntil(nowMs: number): Intervention[] {
  return interventions.value.filter(({ atMs = 0 }) => atMs <= nowMs);
}

/** The latest frame, which the picture shows. */
export const frame = signal<Frame | undefined>(undefined);
/** The frame that the texts show. It is updated less often than `frame`. */
export const textFrame = signal<Frame | undefined>(undefined);
/**
 * Facts about the recording in a report's player. In the playground, this is
 * `undefined`.
 */
export const recorded = computed(() => textFrame.value?.recorded);
/** The simulated time that the picture shows, in ms. */
export const shownMs = signal(0);
/** The target time while the run is seeking, in ms. */
export const soughtMs = signal<number | undefined>(undefined);
/** The latest time that the run has reached, in ms. */
export const reachedMs = signal(0);
export const panels = signal<Panels | undefined>(undefined);
export const playing = signal(false);
/** Whether the run is only paused while the user chooses what to change. */
export const isHeld = signal(false);
/** One of {@linkcode SPEEDS}. */
export const speed = signal(0.1);
/** Whether a run is loading. */
export const busy = signal(false);
export const selected = signal<Selected | undefined>(undefined);
/** Whether the menu of the selected object is open. */
export const menuOpen = signal(false);
/** The selected message with its whole body. */
export const details = signal<MessageDetails | undefined>(undefined);
export const notice = signal<Notice | undefined>(undefined);
/** The error in the user's code. */
export const codeError = signal<Failure | undefined>(undefined);
/**
 * The violations that were found in this run. They are kept when the user goes
 * back in time.
 */
export const violations = signal<readonly Broken[]>([]);
export const tab = signal<PanelTab>("nodes");
/** The text by which the list of messages is filtered. */
export const filter = signal("");
/** The width of the diagram, in px. */
export const diagramWidth = signal(320);
/** Whether the diagram has lanes for clients. */
export const diagramClients = signal(false);
/** The open lesson. */
export const lesson = signal<Lesson | undefined>(undefined);
export const drawer = signal<"lessons" | "setup" | undefined>(undefined);
/** The page's URL, which is the link to this run. */
export const address = signal(location.href);
/** Whether there is no run, because the code can't be loaded. */
export const isOff = computed(() => frame.value === undefined && !busy.value);
/** The types of messages, in the order of their colours. */
export const types = computed(() => panels.value?.types ?? []);

/** Returns the notice about a violation. */
export function violationNotice(
  violation: Broken,
): Notice {
  return {
    tone: "bad",
    text: violation.said,
    title: violation.title,
    details: violation.details,
    violation: violation.event,
  };
}

/**
 * Selects an object in all views, and optionally opens its menu. A recording
 * has no menus.
 */
export function select(
  next: Selected | undefined,
  { opensMenu = false } = {},
): void {
  selected.value = next;
  menuOpen.value = opensMenu && next !== undefined && !recorded.value;
  const isSameMessage = next?.kind === "message" && details.value?.m === next.m;
  if (!isSameMessage) details.value = undefined;
}

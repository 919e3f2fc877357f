/** Puts a frame into the signals that the views read. */
import type { Broken, Frame } from "../../frame.ts";
import {
  diagramClients,
  frame,
  notice,
  playing,
  reachedMs,
  shownMs,
  textFrame,
  violationNotice,
  violations,
} from "../model.ts";
import { endNotice, isAboutCode } from "./notices.ts";

/** The interval at which texts are updated while the run plays, in ms. */
const TEXT_INTERVAL_MS = 200;

/** Says whether texts and panels must follow a frame at once, or may lag while the run plays. */
export type Urgency = "now" | "soon";

let textsUpdatedAt = 0;

/**
 * Shows a frame. Pauses the run if the frame has a new violation or is the last
 * one.
 */
export function display(next: Frame, urgency: Urgency): void {
  frame.value = next;
  reachedMs.value = Math.max(reachedMs.value, next.nowMs);
  const now = performance.now();
  const areTextsDue = now - textsUpdatedAt > TEXT_INTERVAL_MS;
  if (urgency === "now" || areTextsDue || haveRolesChanged(next)) {
    textsUpdatedAt = now;
    textFrame.value = next;
  }
  if (urgency === "now") shownMs.value = next.nowMs;

  const [violation] = addViolations(next);
  if (violation !== undefined) {
    stopAt(next);
    // Keep the notice about an error in the user's code, which explains more
    // than the violation does.
    if (!isAboutCode(notice.value)) notice.value = violationNotice(violation);
    diagramClients.value = true; // checks are about the clients' answers
  } else if (next.ended && playing.value) {
    stopAt(next);
    notice.value = endNotice(next);
  }
}

function stopAt(last: Frame): void {
  playing.value = false;
  textFrame.value = last;
}

/** Adds the violations of a frame to the known ones, and returns those that are new. */
function addViolations({ broken }: Frame): Broken[] {
  const seenEvents = new Set(violations.value.map(({ event }) => event));
  const added = broken.filter(({ event }) => !seenEvents.has(event));
  if (added.length > 0) {
    violations.value = [...violations.value, ...added]
      .sort((a, b) => a.atMs - b.atMs);
  }
  return added;
}

/**
 * Whether a node's role or term differs from what the texts show. The labels
 * must then be updated at once, or they would contradict the nodes' colours.
 */
function haveRolesChanged({ nodes }: Frame): boolean {
  return nodes.some(({ role, term }, i) => {
    const labelled = textFrame.value?.nodes[i];
    return role !== labelled?.role || term !== labelled?.term;
  });
}

/**
 * Chooses the labels below a node in the picture: its state, role and term, the
 * text from its code, its clocks and its group.
 */
import type { NodeView } from "../frame.ts";
import type { Point } from "./geometry.ts";
import type { Layout } from "./layout.ts";

/**
 * With more nodes, clients and services than this, nodes only show their state,
 * role and term.
 */
const MAX_THINGS = 19;
/** The number of lines for which there is room below the lowest node. */
const MAX_LINES = 2;
/**
 * The group's name is appended to a label, to save a line, if the result has at
 * most this many characters.
 */
const MAX_JOINED_LENGTH = 18;
/**
 * A node gets long labels, such as its role and term on one line, only if the
 * node and its rings have at least this radius, in px.
 */
const LONG_LABEL_RADIUS = 60;
/** Role and term on one line also need this distance from the picture's border, in px. */
const LONG_LABEL_MARGIN = 80;
/** A picture that is narrower than this many px is taken to be on a phone. */
const PHONE_WIDTH = 400;

/** One line below a node. Its `kind` selects the style. */
export interface Label {
  text: string;
  kind: "plain" | "term" | "bad" | "group";
}

/** The surroundings of a node that affect its labels. */
export interface LabelContext {
  layout: Layout;
  place: Point;
  /** The name of the node's group, if there is a partition. */
  group: string | undefined;
  /** Whether the node's text shows the mistake that the lesson is about. */
  isWrong: boolean;
}

/** Returns a node's labels, from top to bottom. */
export function nodeLabels(node: NodeView, context: LabelContext): Label[] {
  const { layout, group, isWrong } = context;
  const labels = [...stateLabels(node), ...roleLabels(node, context)];
  if (layout.places.size > MAX_THINGS) return labels;
  if (node.shown !== undefined) {
    labels.push({ text: node.shown, kind: isWrong ? "bad" : "plain" });
  }
  labels.push(...clockLabels(node));
  return group === undefined ? labels : withGroup(labels, group, layout);
}

/** Whether the nodes are too small for long labels. */
function isNarrow({ nodeRadius, ringRoom }: Layout): boolean {
  return nodeRadius + ringRoom < LONG_LABEL_RADIUS;
}

function stateLabels({ state, unread = 0 }: NodeView): Label[] {
  if (state === "up") return [];
  if (state === "down") return [{ text: "down", kind: "bad" }];
  const text = unread > 0 ? `${state}: ${unread} unread` : state;
  return [{ text, kind: "plain" }];
}

function roleLabels(
  { state, role, term }: NodeView,
  context: LabelContext,
): Label[] {
  const { layout } = context;
  if (state === "down") return [];
  const narrow = isNarrow(layout);
  const parts: string[] = [];
  // Colours and rings are enough to show these roles.
  const isUsualRole = role === "follower" || role === "pre-candidate";
  if (role !== undefined && !(narrow && isUsualRole)) parts.push(role);
  const hasRoomForTerm = !narrow || layout.width >= PHONE_WIDTH;
  if (term !== undefined && hasRoomForTerm) parts.push(`term ${term}`);
  const isOneLine = parts.length > 1 && fitsRoleAndTerm(context);
  const lines = isOneLine ? [parts.join(" · ")] : parts;
  return lines.map((text) => ({ text, kind: "term" }));
}

/** Whether a node's role and term fit on one line. */
function fitsRoleAndTerm({ layout, place }: LabelContext): boolean {
  const toBorder = Math.min(place.x, layout.width - place.x);
  return !isNarrow(layout) && toBorder > LONG_LABEL_MARGIN;
}

function clockLabels({ rate, wallAheadMs }: NodeView): Label[] {
  const texts: string[] = [];
  if (rate !== 1) texts.push(`clock × ${rate}`);
  if (wallAheadMs !== 0) {
    const sign = wallAheadMs > 0 ? "+" : "−";
    texts.push(`wall clock ${sign}${Math.abs(wallAheadMs / 1000)} s`);
  }
  return texts.map((text) => ({ text, kind: "plain" }));
}

/**
 * Adds the group's name to the labels. If no line is left, it is appended to the
 * last label, provided that one is plain and the result fits. Otherwise it gets
 * a line of its own.
 */
function withGroup(labels: Label[], group: string, layout: Layout): Label[] {
  const name = `group ${group}`;
  const last = labels.at(-1);
  if (labels.length >= MAX_LINES && last?.kind === "plain") {
    const text = `${last.text} · ${name}`;
    const fits = text.length <= MAX_JOINED_LENGTH && !isNarrow(layout);
    if (fits) return labels.with(-1, { text, kind: "plain" });
  }
  return [...labels, { text: name, kind: "group" }];
}

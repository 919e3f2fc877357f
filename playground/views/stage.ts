/**
 * The current layout of the network's picture, as signals. When the layout
 * changes, the objects glide to their new places.
 */
import { computed, effect, signal } from "@preact/signals";
import type { Frame } from "../frame.ts";
import {
  frame,
  interventions,
  playing,
  recipe,
  shownMs,
  textFrame,
} from "../page/model.ts";
import { reducesMotion } from "../page/device.ts";
import { clamp, type Point } from "./geometry.ts";
import { groups, MAX_GROUPS } from "./groups.ts";
import { interpolateLayout, type Layout, layOut } from "./layout.ts";
import type { Things } from "./things.ts";

/** The duration of a movement, in ms. */
const MOVE_MS = 400;

/** The size of the picture, in px. */
export const size = signal({ width: 600, height: 460 });
/** The node that is being dragged, and its position. */
export const dragged = signal<{ id: string; at: Point } | undefined>(undefined);

/**
 * The ids of all nodes, clients and services. Unlike the frame, this signal
 * changes rarely.
 */
export const things = signal<Things>({
  nodes: [],
  clients: [],
  services: [],
  groups: [],
});
effect(() => {
  const shown = textFrame.value;
  if (shown === undefined) return;
  const next: Things = {
    nodes: shown.nodes.map(({ id }) => id),
    clients: shown.clients,
    homes: shown.homes ?? homesOfAddedClients(shown),
    services: shown.services,
    // A partition with too many groups is laid out as if there were none.
    groups: groups.value.length > MAX_GROUPS ? [] : groups.value,
  };
  // Each assignment would lay the picture out again.
  const hasChanged = JSON.stringify(next) !== JSON.stringify(things.peek());
  if (hasChanged) things.value = next;
});

/**
 * Maps each client that the user has added to the node that got its first
 * request.
 */
function homesOfAddedClients({ nodes }: Frame): Record<string, string> {
  // By default, the workload has one client per node.
  const workloadClientCount = recipe.value.options.clients ?? nodes.length;
  const homes: Record<string, string> = {};
  const add = (client: string, node: string) => {
    // The workload's own clients are c1, c2 and so on.
    const isAdded = Number(client.slice(1)) > workloadClientCount;
    if (isAdded) homes[client] ??= node;
  };
  for (const change of interventions.value) {
    if (change.kind === "ask") add(change.client, change.node);
    if (change.kind === "send") add(change.src, change.dest);
  }
  return homes;
}

/**
 * The function that lays out the picture. The player of recordings replaces it.
 */
export const arrange = signal(layOut);

/** The layout at the current point of its animation. */
const animatedLayout = signal(
  layOut(size.value.width, size.value.height, things.value),
);
/**
 * The target of the latest animation. An animation with any other target stops.
 */
let destination = animatedLayout.value;

effect(() => {
  const { width, height } = size.value;
  const from = animatedLayout.peek();
  const to = arrange.value(width, height, things.value);
  destination = to;
  const isResized = from.width !== width || from.height !== height;
  const hasNewThings = [...to.places.keys()].some((id) => !from.places.has(id));
  if (isResized || hasNewThings || reducesMotion()) animatedLayout.value = to;
  else glide(from, to);
});

/** Animates the layout from `from` to `to`, with smoothstep easing. */
function glide(from: Layout, to: Layout): void {
  const startMs = performance.now();
  const move = (now: number) => {
    if (destination !== to) return;
    const progress = clamp((now - startMs) / MOVE_MS, 0, 1);
    const eased = progress * progress * (3 - 2 * progress);
    animatedLayout.value = progress === 1
      ? to
      : interpolateLayout(from, to, eased);
    if (progress < 1) requestAnimationFrame(move);
  };
  requestAnimationFrame(move);
}

/** The current layout, with a dragged node under the pointer. */
export const layout = computed((): Layout => {
  const node = dragged.value;
  if (node === undefined) return animatedLayout.value;
  const places = new Map(animatedLayout.value.places).set(node.id, node.at);
  return { ...animatedLayout.value, places };
});

/** Returns the simulated time that the picture shows. */
export function pictureMs(): number {
  if (frame.value === undefined) return 0;
  return playing.value ? Math.max(shownMs.value, 0) : frame.value.nowMs;
}

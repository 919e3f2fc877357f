/** The positions of everything in the network, which move smoothly. */
import { computed, effect, signal } from "@preact/signals";
import type { Frame } from "../frame.ts";
import {
  frame,
  interventions,
  playing,
  recipe,
  shownMs,
  words,
} from "../page/model.ts";
import { reducesMotion } from "../page/theme.ts";
import { groups, MOST_GROUPS } from "./groups.ts";
import type { Point } from "./geometry.ts";
import { between, type Layout, layOut, type Things } from "./layout.ts";

/** The duration of a movement, in ms. */
const MOVE_MS = 400;

/** The size of the picture, in px. */
export const size = signal({ width: 600, height: 460 });
/** The node that is being dragged, and its position. */
export const dragged = signal<{ id: string; at: Point } | undefined>(undefined);

/** The ids of all objects. Unlike the frame, they change rarely. */
export const things = signal<Things>({
  nodes: [],
  clients: [],
  services: [],
  groups: [],
});
effect(() => {
  const at = words.value;
  if (at === undefined) return;
  const next: Things = {
    nodes: at.nodes.map(({ id }) => id),
    clients: at.clients,
    homes: at.homes ?? homesOf(at),
    services: at.services,
    groups: groups.value.length > MOST_GROUPS ? [] : groups.value,
  };
  if (JSON.stringify(next) !== JSON.stringify(things.peek())) {
    things.value = next;
  }
});

/** Returns the nodes that clients were added for, by client. */
function homesOf({ nodes }: Frame): Record<string, string> {
  const { clients = nodes.length } = recipe.value.options;
  const homes: Record<string, string> = {};
  for (const one of interventions.value) {
    const [client, node] = one.kind === "ask"
      ? [one.client, one.node]
      : one.kind === "send"
      ? [one.src, one.dest]
      : [];
    const isAdded = client !== undefined && Number(client.slice(1)) > clients;
    if (isAdded && node !== undefined) homes[client] ??= node;
  }
  return homes;
}

/** The function that lays out the picture. The player has its own. */
export const arrange = signal(layOut);
const moving = signal<Layout>(layOut(600, 460, things.value));
let movement = 0;
effect(() => {
  const { width, height } = size.value;
  const to = arrange.value(width, height, things.value);
  const from = moving.peek();
  const mine = ++movement;
  const isResized = from.width !== width || from.height !== height;
  const isNew = [...to.places.keys()].some((id) => !from.places.has(id));
  if (isResized || isNew || reducesMotion()) return void (moving.value = to);
  const began = performance.now();
  const move = (now: number) => {
    if (mine !== movement) return;
    const part = Math.max(0, Math.min(1, (now - began) / MOVE_MS));
    moving.value = part === 1
      ? to
      : between(from, to, part * part * (3 - 2 * part));
    if (part < 1) requestAnimationFrame(move);
  };
  requestAnimationFrame(move);
});

/** The current layout. */
export const layout = computed((): Layout => {
  const { value } = dragged;
  if (value === undefined) return moving.value;
  const places = new Map(moving.value.places).set(value.id, value.at);
  return { ...moving.value, places };
});

/** Returns the simulated time that the picture shows. */
export function pictureMs(): number {
  const at = frame.value;
  if (at === undefined) return 0;
  return playing.value ? Math.max(shownMs.value, 0) : at.nowMs;
}

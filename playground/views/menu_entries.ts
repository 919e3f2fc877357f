/** The changes that the menus of a node, a link and a message offer. */
import type { InterventionAction } from "../../lib/testing/sim/mod.ts";
import type { Cut, Frame, NodeView } from "../frame.ts";
import { intervene } from "../page/intervene.ts";
import { playing, recipe, select } from "../page/model.ts";
import { regroup } from "../page/regroup.ts";
import { step } from "../page/run.ts";
import { isReplicated } from "../runs.ts";
import { GROUP_NAMES, groups, MAX_GROUPS } from "./groups.ts";
import { createCutTest } from "./links.ts";

/** The time by which "Delay" holds a message back, in ms. */
const DELAY_MS = 1000;
/** The time by which a duplicate follows its original, in ms. */
const DUPLICATE_MS = 500;

/** The processing times of a node that the user has slowed down. */
const SLOW = { messageMs: 200, callbackMs: 20 };

/**
 * The clock rate that makes a node time out first. At this rate, its longest
 * election timeout equals the shortest of the other nodes.
 */
const HASTY_RATE = 2;

/** A button in a menu. */
export interface MenuEntry {
  name: string;
  /** An intervention to make, or a function to call. */
  action: InterventionAction | (() => void);
}

/** Returns the entries that apply to a node in its current state. */
export function nodeEntries(node: NodeView, frame: Frame): MenuEntry[] {
  const { id, state } = node;
  const moves = groupEntries(id, frame);
  if (state === "down") {
    return [
      { name: "Restart", action: { kind: "restart", node: id } },
      ...moves,
    ];
  }
  return [
    { name: "Crash", action: { kind: "crash", node: id } },
    ...moves,
    state === "paused"
      ? { name: "Resume", action: { kind: "resume", node: id } }
      : { name: "Pause", action: { kind: "pause", node: id } },
    state === "slow"
      ? { name: "Full speed", action: { kind: "slow", node: id, messageMs: 0 } }
      : { name: "Slow down", action: { kind: "slow", node: id, ...SLOW } },
    ...timeoutEntries(node),
  ];
}

/** Returns the entries that move a node between the groups of a partition. */
function groupEntries(id: string, { nodes }: Frame): MenuEntry[] {
  const all = groups.value;
  const own = all.find((group) => group.includes(id));
  const isAlone = own?.length === 1;
  const entries: MenuEntry[] = [];
  if (all.length > 1) {
    entries.push({
      name: "Reconnect all",
      action: { kind: "partition", groups: [nodes.map((node) => node.id)] },
    });
  }
  // Moving the only node that is cut off would repeat "Reconnect all".
  const isOnlyNodeCutOff = isAlone && all.length === 2;
  const targets = isOnlyNodeCutOff ? [] : all.slice(0, MAX_GROUPS);
  for (const [index, group] of targets.entries()) {
    if (group === own) continue;
    entries.push({
      name: `Move to group ${GROUP_NAMES[index]}`,
      action: () => regroup(id, index),
    });
  }
  if (!isAlone && nodes.length > 1) {
    // Without a partition, `all` is empty, although all nodes form group 0.
    const newGroup = Math.max(1, all.length);
    entries.push({ name: "Cut off", action: () => regroup(id, newGroup) });
  }
  return entries;
}

/**
 * Returns the entry that speeds up a Raft node's clock, so that it starts the
 * next election, or that restores the clock.
 */
function timeoutEntries({ id, rate, role }: NodeView): MenuEntry[] {
  if (!isReplicated(recipe.value)) return [];
  const rateEntry = (name: string, newRate: number): MenuEntry => (
    { name, action: { kind: "clock", node: id, rate: newRate } }
  );
  if (rate !== 1) return [rateEntry("Normal timeouts", 1)];
  if (role === "leader") return []; // a leader starts no election
  return [rateEntry("Make it time out first", HASTY_RATE)];
}

/** Returns entries that open the menus of a node's links. */
export function linkChoices(src: string, { nodes }: Frame): MenuEntry[] {
  return nodes.filter(({ id }) => id !== src).map(({ id: dest }) => ({
    name: `${src} – ${dest}`,
    action: () => select({ kind: "link", src, dest }, { opensMenu: true }),
  }));
}

/** Returns the entries that cut or restore a link: both directions, and then each. */
export function linkEntries({ src, dest }: Cut, { cuts }: Frame): MenuEntry[] {
  const isCut = createCutTest(cuts);
  const oneWay = (from: string, to: string): MenuEntry => {
    const link = { src: from, dest: to, oneWay: true };
    return isCut(from, to)
      ? { name: `Restore ${from} → ${to}`, action: { kind: "mend", ...link } }
      : { name: `Cut ${from} → ${to}`, action: { kind: "cut", ...link } };
  };
  return [
    isCut(src, dest) && isCut(dest, src)
      ? { name: "Restore", action: { kind: "mend", src, dest } }
      : { name: "Cut", action: { kind: "cut", src, dest } },
    oneWay(src, dest),
    oneWay(dest, src),
  ];
}

/** Returns the entries for a message that is on its way. */
export function messageEntries(message: number): MenuEntry[] {
  const deliverNow = async () => {
    const isDone = await intervene({ kind: "deliver", message });
    // Take one step, because a paused run would stay just before the arrival.
    if (isDone && !playing.value) await step();
  };
  return [
    { name: "Drop", action: { kind: "drop", message } },
    {
      name: `Delay by ${DELAY_MS / 1000} s`,
      action: { kind: "delay", message, ms: DELAY_MS },
    },
    {
      name: "Duplicate",
      action: { kind: "duplicate", message, ms: DUPLICATE_MS },
    },
    { name: "Deliver now", action: deliverNow },
  ];
}

/**
 * Converts between single network links and the table of links that a partition
 * cuts.
 */
import type { Fault } from "../../trace/fault.ts";
import type { LinkIntervention } from "./intervention.ts";

/** One direction of a connection. */
export interface Link {
  src: string;
  dest: string;
}

/**
 * The links that a partition cuts: for each receiver, the senders that are
 * blocked.
 */
export type Drops = Record<string, string[]>;

/** Returns the one or two directions that an intervention cuts or restores. */
export function affectedLinks({ src, dest, oneWay }: LinkIntervention): Link[] {
  return oneWay ? [{ src, dest }] : [{ src, dest }, { src: dest, dest: src }];
}

/** Whether a fault is a partition that cuts a link. */
export function cutsLink(fault: Fault, { src, dest }: Link): boolean {
  return fault.kind === "partition" &&
    fault.drops?.[dest]?.includes(src) === true;
}

/** Groups links by their receiver. */
export function toDrops(links: readonly Link[]): Drops {
  const drops: Drops = {};
  for (const { src, dest } of links) {
    drops[dest] ??= [];
    drops[dest].push(src);
  }
  return drops;
}

/** Lists the links that a partition cuts. */
export function toLinks(drops: Drops = {}): Link[] {
  return Object.entries(drops).flatMap(([dest, senders]) =>
    senders.map((src) => ({ src, dest }))
  );
}

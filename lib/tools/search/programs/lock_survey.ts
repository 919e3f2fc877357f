/**
 * Lists the places at which a program's threads take locks. A site is an
 * instruction that takes a lock, and a place is a site together with the calls
 * that lead to it.
 */
import { groupBy } from "../../../util/group_by.ts";
import type { Frame, StackFormat } from "../../languages/runtime.ts";
import { RUNTIMES } from "../../languages/runtimes.ts";
import { framesAt } from "../../languages/shared/native_frames.ts";
import type { LockPlace } from "../../process/lock_experiment.ts";
import { DEBUG_REGISTERS } from "../../process/native/x86_64.ts";
import {
  type Experiments,
  NoSwitch,
  type Outcome,
  type Variant,
} from "./experiments.ts";

/** The places at which the threads of a run take locks. */
export interface Survey {
  places: LockPlace[];
  stacks: StackFormat | undefined;
  /** The user's frames at each place, unless the runtime prints them itself. */
  frames: Map<LockPlace, Frame[]>;
}

/**
 * Lists the places that the user's code reaches.
 *
 * @throws {NoSwitch} No thread takes a lock.
 */
export async function surveyPlaces(experiments: Experiments): Promise<Survey> {
  const records = await watchAllSites(experiments);
  const places = records.flatMap((record) => [...record.places.values()]);
  if (places.length === 0) throw new NoSwitch();
  const runtimeNames = records.map(({ runtime }) => runtime);
  const runtime = RUNTIMES.find(({ name }) => runtimeNames.includes(name));
  const stacks = runtime?.stacks;
  const runtimePrintsFrames = stacks?.followsTrap;
  const frames = await resolveOwnFrames(runtimePrintsFrames ? [] : places);
  // A library's own threads take many locks, so keep only the places with the
  // user's frames. A program without symbols has none, and keeps all places.
  const own = places.filter((place) => frames.get(place)?.length);
  return { places: own.length > 0 ? own : places, stacks, frames };
}

/**
 * Plays one run for each batch of sites, because a run can watch only one site
 * per debug register. The first run also counts the sites.
 */
async function watchAllSites(
  experiments: Experiments,
): Promise<Outcome["record"][]> {
  const first = await experiments.play(watchBatchFrom(0));
  const { count } = DEBUG_REGISTERS;
  const laterBatches: Variant[] = [];
  for (let site = count; site < first.record.siteCount; site += count) {
    laterBatches.push(watchBatchFrom(site));
  }
  const later = await experiments.playAll(laterBatches);
  return [first, ...later].map(({ record }) => record);
}

function watchBatchFrom(firstSite: number): Variant {
  const length = DEBUG_REGISTERS.count;
  return { sites: Array.from({ length }, (_, i) => firstSite + i), timing: 0 };
}

/** Looks up the user's frames for the places that have only addresses. */
async function resolveOwnFrames(
  places: readonly LockPlace[],
): Promise<Survey["frames"]> {
  const own: Survey["frames"] = new Map();
  const compiled = places.filter(({ frame }) => frame === undefined);
  for (const [file, group] of groupBy(compiled, (place) => place.file)) {
    const addresses = group.flatMap(({ stack }) => stack);
    const framesByAddress = await framesAt(file, addresses);
    for (const place of group) {
      const frames = place.stack.flatMap((address) =>
        framesByAddress.get(address) ?? []
      );
      own.set(place, keepOwnFrames(frames));
    }
  }
  return own;
}

/**
 * Returns the user's frames. If some of them have line numbers, the others
 * belong to code that the compiler has added, and are dropped too.
 */
function keepOwnFrames(frames: readonly Frame[]): Frame[] {
  const own = frames.filter(({ isOwn }) => isOwn);
  const withLines = own.filter(({ line }) => line);
  return withLines.length > 0 ? withLines : own;
}

/**
 * Scenes in which a follower misses so many writes that the others may compact
 * their logs. It returns during an election, and then needs a snapshot.
 */
import { AFTER_REPLIES, type PlanWriter } from "../plan_writer.ts";
import { valueOf } from "./values.ts";

/** The writes of an absence. Each batch waits for the replies to the one before. */
interface Batches {
  count: number;
  sizes: readonly number[];
}

const LONG: Batches = { count: 20, sizes: [6, 6, 12, 25] };
/** A node often compacts its whole log after a large batch. */
const LARGE: Batches = { count: 2, sizes: [50, 60, 70] };
/** Few messages are late during the writes, because each may hold up a batch. */
const SHARE_DURING_WRITES = 0.02;
/** Many are late after the return, so that one snapshot can overtake another. */
const SHARE_AFTER_RETURN = 0.4;
/** The writes after the return. An old snapshot lacks them. */
const WRITES_AFTER_RETURN = 3;
/** The followers learn of the last commit in this share of an election. */
const IDLE_SHARE = 0.5;

/** Adds an absence at whose end the others have entries after their snapshots. */
export function addLongAbsence(writer: PlanWriter): void {
  const key = writer.write("leader");
  sendFollowersAway(writer, LONG);
  addReplayTrap(writer, key);
  bringFollowersBack(writer);
}

/** Adds an absence at whose end the others may have a snapshot, but no entries. */
export function addShortAbsence(writer: PlanWriter): void {
  writer.write("leader");
  sendFollowersAway(writer, LARGE);
  bringFollowersBack(writer);
}

function sendFollowersAway(
  writer: PlanWriter,
  { count, sizes }: Batches,
): void {
  writer.delay(SHARE_DURING_WRITES);
  writer.cut("followers", AFTER_REPLIES);
  const size = writer.random.pick(sizes);
  for (let batch = 0; batch < count; batch++) {
    writer.writeUnchecked("leader", AFTER_REPLIES);
    for (let i = 2; i < size; i++) writer.writeUnchecked("leader");
    writer.write("leader");
  }
}

function bringFollowersBack(writer: PlanWriter): void {
  const pauseMs = IDLE_SHARE * writer.electionMs;
  writer.cut("leader", { ...AFTER_REPLIES, pauseMs });
  writer.delay(SHARE_AFTER_RETURN, { isBrief: true });
  for (let i = 0; i < WRITES_AFTER_RETURN; i++) {
    writer.write("leader", AFTER_REPLIES);
  }
  writer.cut("nobody", AFTER_REPLIES);
}

/**
 * Adds two requests whose effect changes if a node applies them a second time, on
 * top of a snapshot. The first one is refused, but would succeed after the second.
 */
function addReplayTrap(writer: PlanWriter, key: number): void {
  const [second, third] = [valueOf(key, 1), valueOf(key, 2)];
  const refused = { kind: "cas", key, from: second, to: third } as const;
  const accepted = { kind: "cas", key, from: key, to: second } as const;
  writer.request(refused, "leader", AFTER_REPLIES);
  writer.request(accepted, "leader", AFTER_REPLIES);
}

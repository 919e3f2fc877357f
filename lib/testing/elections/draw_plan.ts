/**
 * Draws the plan of an election run from a seed. A plan is a row of scenes, each
 * of which aims at some kinds of bug. At the end, several leaders in turn get a
 * read of every key.
 */
import { Random } from "../../util/random.ts";
import type { ElectionPlan } from "./plan.ts";
import { AFTER_REPLIES, PlanWriter } from "./plan_writer.ts";
import { addLongAbsence, addShortAbsence } from "./scenes/absence.ts";
import { addLostAnswer } from "./scenes/lost_answer.ts";
import { addOldEntry } from "./scenes/old_entry.ts";
import { addOldReplies } from "./scenes/old_replies.ts";
import { addReign } from "./scenes/reign.ts";
import {
  addForgottenEntry,
  addForgottenTerm,
  addForgottenVote,
} from "./scenes/restarts.ts";
import { addRivals } from "./scenes/rivals.ts";

/** The time of an election, unless a longer one was measured, in ms. */
export const DEFAULT_ELECTION_MS = 1000;
/** A smaller cluster has no majority once its leader is cut off. */
export const MIN_ELECTION_NODES = 3;

/** The number of scenes of each kind in a run. Each run also has one with rivals, and one with an old entry. */
interface Style {
  /** Whether the run begins with two absences of a follower. */
  hasAbsences: boolean;
  reigns: number;
  lostAnswers: number;
  oldReplies: number;
}

/**
 * The election runs take turns among these styles. Most bugs need a long row of
 * reigns. Longer runs cost more for each leader, because logs and final reads grow.
 */
const STYLES: readonly [Style, ...Style[]] = [
  { hasAbsences: true, reigns: 1, lostAnswers: 0, oldReplies: 0 },
  { hasAbsences: false, reigns: 8, lostAnswers: 0, oldReplies: 0 },
  { hasAbsences: false, reigns: 2, lostAnswers: 3, oldReplies: 3 },
  { hasAbsences: false, reigns: 8, lostAnswers: 0, oldReplies: 0 },
];
/** The number of leaders that read all keys. A node's state may differ from its log. */
const FINAL_LEADERS = 3;
/** Five nodes cost twice as much as three, but some bugs need them. */
const NODE_COUNTS = [3, 3, 3, 5];
const DELAYED_SHARES = [0.05, 0.2, 0.4];
/**
 * The most writes that a leader gets after it has been cut off. Many writes
 * leave a long stale log, but most nodes repair that slowly.
 */
const MAX_STRANDED_WRITES = [2, 2, 6];
/** If nodes may restart, a run still has no such scenes with this chance. */
const NO_RESTARTS_CHANCE = 0.25;
const RESTART_SCENES = [
  addForgottenEntry,
  addForgottenTerm,
  addForgottenVote,
  addForgottenVote,
];

/** Appends the steps of one scene. */
type Scene = (writer: PlanWriter) => void;

/** Options of {@linkcode drawElectionPlan}. */
export interface PlanOptions {
  /** The time that the nodes need for an election, in ms. Only the pauses depend on it. */
  electionMs?: number | undefined;
  /** Whether the plan may restart nodes. */
  restarts?: boolean | undefined;
}

/** Whether a seed stands for an election run. The other seeds keep their usual runs. */
export function isElectionSeed(seed: number): boolean {
  return seed % 2 === 0;
}

/** Draws the size of an election run's cluster. */
export function drawNodeCount(seed: number): number {
  return new Random(seed, "election nodes").pick(NODE_COUNTS);
}

/** Draws a plan. */
export function drawElectionPlan(
  seed: number,
  { electionMs = DEFAULT_ELECTION_MS, restarts = false }: PlanOptions = {},
): ElectionPlan {
  const random = new Random(seed, "elections");
  const style = STYLES[Math.floor(seed / 2) % STYLES.length] ?? STYLES[0];
  const maxStrandedWrites = random.pick(MAX_STRANDED_WRITES);
  const share = random.pick(DELAYED_SHARES);
  const hasRestarts = !random.chance(NO_RESTARTS_CHANCE) && restarts;
  const scenes = random.shuffle([
    ...repeat(style.reigns, (writer) => addReign(writer, maxStrandedWrites)),
    addRivals,
    addOldEntry,
    ...repeat(style.lostAnswers, addLostAnswer),
    ...repeat(style.oldReplies, addOldReplies),
    ...hasRestarts ? RESTART_SCENES : [],
  ]);

  const writer = new PlanWriter(random, electionMs);
  writer.probe();
  if (style.hasAbsences) {
    // A later snapshot would repair the harm of the long absence.
    addShortAbsence(writer);
    addLongAbsence(writer);
  }
  writer.delay(share);
  for (const addScene of scenes) addScene(writer);
  writer.delay(0);
  writer.cut("nobody", AFTER_REPLIES);
  writer.probe();
  addFinalReads(writer);
  writer.probe({ needsCatchUp: true });
  return writer.plan;
}

function repeat(count: number, scene: Scene): Scene[] {
  return Array.from({ length: count }, () => scene);
}

function addFinalReads(writer: PlanWriter): void {
  for (let leader = 0; leader < FINAL_LEADERS; leader++) {
    if (leader > 0) writer.cut("leader", AFTER_REPLIES);
    for (const [position, key] of writer.checkedKeys.entries()) {
      // The first reply shows that the leader has repaired its followers' logs.
      writer.finalRead(key, position === 1 ? AFTER_REPLIES : {});
    }
  }
}

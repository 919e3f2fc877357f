/**
 * Checks whether some operations on a register are impossible, even with the
 * help of optional writes. The usual search can't do that, because it lets only
 * an operation without an end have no effect.
 *
 * The sweep goes from one operation's end to the next, and keeps all states that
 * the register can be in. This is Lowe's just-in-time linearization.
 */
import { getOrInsert } from "../../../util/get_or_insert.ts";
import {
  accepts,
  type Access,
  mayHaveWritten,
  NOTHING,
} from "./register_access.ts";

/** The number of states that the sweeps may still visit. */
export interface Budget {
  states: number;
}

/** An operation in a sweep. */
interface Move extends Access {
  /** The operation's bit in {@linkcode State.done}. */
  bit: bigint;
  /** Whether it may have no effect. */
  isOptional: boolean;
  /** Whether it can take effect with any value. */
  isBlind: boolean;
}

/** The value of the register, and the open operations that have taken effect. */
interface State {
  value: string;
  done: bigint;
}

/**
 * Whether no order explains the `required` operations. Returns `false` if the
 * budget doesn't suffice.
 *
 * @param helpers Each may write its value between its request and its end, even
 *   if it is a `cas`.
 */
export function areImpossible(
  required: readonly Access[],
  helpers: readonly Access[],
  budget: Budget,
): boolean {
  const moves = [...required, ...helpers].map((access, i): Move => ({
    ...access,
    bit: 1n << BigInt(i),
    isOptional: i >= required.length || access.endMs === Infinity,
    isBlind: i >= required.length || access.entry.f === "write",
  }));
  // Two moves without an end give `NaN`, which `sort` treats as a tie.
  moves.sort((a, b) => a.endMs - b.endMs);
  const last = moves.findLastIndex(({ isOptional }) => !isOptional);
  let states: State[] = [{ value: NOTHING, done: 0n }];
  for (const [i, ending] of moves.slice(0, last + 1).entries()) {
    const open = moves.slice(i)
      .filter(({ entry }) => entry.invokedAt <= ending.endMs);
    states = passEnd(ending, open, states, budget);
    if (budget.states < 0) return false;
    if (states.length === 0) return true;
  }
  return false;
}

/** Returns the possible states after an operation's end. */
function passEnd(
  ending: Move,
  open: readonly Move[],
  states: readonly State[],
  budget: Budget,
): State[] {
  const isNew = createFilter(open);
  const passed: State[] = [];
  // A subset of the bits is a smaller number, so the best states come first.
  const queue = states.toSorted((a, b) => a.done < b.done ? -1 : 1);
  // The loop also visits the states that it appends to the queue.
  for (const queued of queue) {
    const state = takeReads(queued, open);
    if (!isNew(state)) continue;
    if (--budget.states < 0) break;
    const isDone = (state.done & ending.bit) !== 0n;
    if (isDone || ending.isOptional) {
      passed.push({ ...state, done: state.done & ~ending.bit });
    }
    if (isDone) continue;
    for (const { after, bit } of listWrites(state, open, ending)) {
      queue.push({ value: after, done: state.done | bit });
    }
  }
  return passed;
}

/** Creates a filter that rejects a state if an earlier one was the same, or had only used fewer optional moves. */
function createFilter(open: readonly Move[]): (state: State) => boolean {
  const required = joinBits(open.filter(({ isOptional }) => !isOptional));
  const seen = new Map<string, bigint[]>();
  return ({ value, done }) => {
    const similar = getOrInsert(seen, `${done & required} ${value}`, () => []);
    if (similar.some((other) => (other & ~done) === 0n)) return false;
    similar.push(done);
    return true;
  };
}

/** Completes the reads and refusals that fit the value. That rules out no later move. */
function takeReads({ value, done }: State, open: readonly Move[]): State {
  const reads = open.filter((move) =>
    !mayHaveWritten(move) && accepts(move, value)
  );
  return { value, done: done | joinBits(reads) };
}

/** Lists the writes that are worth trying next. `open` is in the order of the ends. */
function listWrites(
  { value, done }: State,
  open: readonly Move[],
  ending: Move,
): Move[] {
  const left = open.filter(({ bit }) => (done & bit) === 0n);
  const isNeeded = ({ after }: Move) =>
    left.some((user) => !user.isBlind && accepts(user, after));
  const hasEarlierTwin = (move: Move) =>
    move.isBlind &&
    move !==
      left.find(({ isBlind, isOptional, after }) =>
        isBlind && isOptional && after === move.after
      );
  // An optional write can wait until its end, or until another move needs it.
  const canWait = (move: Move) =>
    move.isOptional && move !== ending &&
    (!isNeeded(move) || hasEarlierTwin(move));
  return left.filter((move) =>
    mayHaveWritten(move) && (move.isBlind || accepts(move, value)) &&
    !canWait(move)
  );
}

function joinBits(moves: readonly Move[]): bigint {
  return moves.reduce((bits, { bit }) => bits | bit, 0n);
}

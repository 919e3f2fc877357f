/** Sessions let the cluster apply each command exactly once, although it may arrive several times (§8; §6.3 of the thesis). */
import type { Member } from "./messages.ts";

/** A command with its place in a session, as a log entry contains it. */
export interface SessionCommand {
  /** The member that a client sent the command to. */
  session: Member;
  /** The command's number in the session, from 0. */
  number: number;
  /** All commands of the session with a lower number are settled: no one needs their results any more. */
  settled: number;
  /**
   * The process that sent it, if nodes start independently. One whose journal was
   * restored from a copy reuses numbers, and must not get another one's results.
   */
  process?: string | undefined;
  /** The state machine's command. */
  command: unknown;
}

/** The result of a command: a value, or an error that the state machine threw. */
export type Result =
  & ({ value: unknown } | { code: number; text: string })
  & Pick<SessionCommand, "process">;

interface Session {
  settled: number;
  /** Results by command number. */
  results: Map<number, Result>;
}

/** The sessions, as a snapshot contains them. */
export type SavedSessions = [
  member: Member,
  settled: number,
  results: [number: number, result: Result][],
][];

/**
 * The sessions of all members: a part of the replicated state. A session begins
 * and ends with its member. A late command of an earlier incarnation is therefore
 * not applied.
 */
export class Sessions {
  readonly #sessions: Map<Member, Session> = new Map();

  /**
   * Begins sessions for new members, and ends those of removed ones.
   *
   * @param members The new configuration.
   */
  setMembers(members: readonly Member[]): void {
    for (const member of this.#sessions.keys()) {
      if (!members.includes(member)) this.#sessions.delete(member);
    }
    for (const member of members) {
      if (this.#sessions.has(member)) continue;
      this.#sessions.set(member, { settled: 0, results: new Map() });
    }
  }

  /**
   * The result of an applied command.
   *
   * @returns `undefined` if the command is not applied yet or is settled, or another process has used its number.
   */
  resultOf({ session, number, process }: SessionCommand): Result | undefined {
    const result = this.#sessions.get(session)?.results.get(number);
    return result?.process === process ? result : undefined;
  }

  /**
   * Applies a command, unless it was applied before.
   *
   * @param apply Applies the state machine's command.
   * @returns The result; `undefined` if the command is settled, its session has ended, or another process has used its number.
   */
  apply(
    { session: member, number, settled, process, command }: SessionCommand,
    apply: (command: unknown) => Result,
  ): Result | undefined {
    const session = this.#sessions.get(member);
    if (session === undefined || number < session.settled) return undefined;
    let result = session.results.get(number);
    if (result === undefined) {
      result = apply(command);
      if (process !== undefined) result = { ...result, process };
      session.results.set(number, result);
    }
    forgetSettled(session, settled);
    return result.process === process ? result : undefined;
  }

  /** Returns all sessions, for a snapshot. */
  save(): SavedSessions {
    const saved: SavedSessions = [];
    for (const [member, { settled, results }] of this.#sessions) {
      saved.push([member, settled, [...results]]);
    }
    return saved;
  }

  /**
   * Replaces all sessions with those of a snapshot.
   *
   * @param saved The saved sessions.
   */
  restore(saved: SavedSessions): void {
    this.#sessions.clear();
    for (const [member, settled, results] of saved) {
      this.#sessions.set(member, { settled, results: new Map(results) });
    }
  }
}

/** Drops the results that nobody will ask for again. */
function forgetSettled(session: Session, settled: number): void {
  if (settled <= session.settled) return;
  session.settled = settled;
  for (const number of session.results.keys()) {
    if (number < settled) session.results.delete(number);
  }
}

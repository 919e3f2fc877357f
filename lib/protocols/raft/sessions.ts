/**
 * Sessions deduplicate commands, so that a retried command is applied only once
 * (§8 of the Raft paper; §6.3 of Ongaro's thesis).
 */
import type { Member } from "./messages.ts";

/** A command and its position in a session. Log entries store these keys. */
export interface SessionCommand {
  /** The session's owner: the member that received the command from a client. */
  session: Member;
  /** The command's sequence number in the session. Numbers may have gaps. */
  number: number;
  /**
   * The session's low-water mark. Commands with a lower number are settled: their
   * callers no longer wait, so their results can be discarded.
   */
  settled: number;
  /**
   * The name of the sending process; set only outside tests. A
   * process whose journal was restored from a backup reuses sequence numbers, and
   * must not receive the cached results of an earlier process.
   */
  process?: string | undefined;
  /** The state machine's command. */
  command: unknown;
}

/**
 * The result of a command: a value, or an error that the state machine threw. A
 * cached result also records the command's `process`, if it has one.
 */
export type Result =
  & ({ value: unknown } | { code: number; text: string; details?: object })
  & Pick<SessionCommand, "process">;

interface Session {
  /** Commands with a lower number are settled. */
  settledBelow: number;
  /** Results by command number. */
  results: Map<number, Result>;
}

/** The serialized form of the sessions in a snapshot. */
export type SavedSessions = [
  member: Member,
  settledBelow: number,
  results: [number: number, result: Result][],
][];

/**
 * The sessions of all members, which are part of the replicated state. A session
 * ends when its member leaves the configuration, so a delayed command from a
 * removed member is never applied.
 */
export class Sessions {
  readonly #sessions: Map<Member, Session> = new Map();

  /**
   * Opens a session for each new member, and drops the sessions of removed
   * members.
   *
   * @param members The new configuration.
   */
  setMembers(members: readonly Member[]): void {
    for (const member of this.#sessions.keys()) {
      if (!members.includes(member)) this.#sessions.delete(member);
    }
    for (const member of members) {
      if (this.#sessions.has(member)) continue;
      this.#sessions.set(member, { settledBelow: 0, results: new Map() });
    }
  }

  /**
   * Returns the cached result of an applied command.
   *
   * @returns `undefined` if the command is not applied yet or is settled, its
   * session has ended, or another process has used its number.
   */
  resultOf(
    { session: member, number, process }: SessionCommand,
  ): Result | undefined {
    const result = this.#sessions.get(member)?.results.get(number);
    return result?.process === process ? result : undefined;
  }

  /**
   * Applies a command and caches the result. A duplicate gets the cached result
   * instead. Also discards the results that the command declares settled.
   *
   * @param execute Applies the state machine's command.
   * @returns The result; `undefined` if the command is settled, its session has
   * ended, or another process has used its number.
   */
  apply(
    { session: member, number, settled, process, command }: SessionCommand,
    execute: (command: unknown) => Result,
  ): Result | undefined {
    const session = this.#sessions.get(member);
    if (session === undefined) return undefined;
    if (number < session.settledBelow) return undefined;
    let result = session.results.get(number);
    if (result === undefined) {
      result = execute(command);
      if (process !== undefined) result = { ...result, process };
      session.results.set(number, result);
    }
    forgetSettled(session, settled);
    return result.process === process ? result : undefined;
  }

  /** Returns all sessions, for a snapshot. */
  save(): SavedSessions {
    const saved: SavedSessions = [];
    for (const [member, { settledBelow, results }] of this.#sessions) {
      saved.push([member, settledBelow, [...results]]);
    }
    return saved;
  }

  /**
   * Replaces all sessions with the sessions from a snapshot.
   */
  restore(saved: SavedSessions): void {
    this.#sessions.clear();
    for (const [member, settledBelow, results] of saved) {
      this.#sessions.set(member, { settledBelow, results: new Map(results) });
    }
  }
}

/** Raises a session's low-water mark, and drops the results below it. */
function forgetSettled(session: Session, settledBelow: number): void {
  if (settledBelow <= session.settledBelow) return;
  session.settledBelow = settledBelow;
  for (const number of session.results.keys()) {
    if (number < settledBelow) session.results.delete(number);
  }
}

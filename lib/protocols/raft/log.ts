/**
 * The in-memory Raft log. § refers to the Raft paper, or to Ongaro's thesis where
 * stated.
 */
import { stringifyJson } from "../../util/json.ts";
import type { Entry, Member, Snapshot } from "./messages.ts";

/** Caches the length of each entry's JSON, in characters. */
const sizeCache = new WeakMap<Entry, number>();

function sizeOf(entry: Entry): number {
  let size = sizeCache.get(entry);
  if (size === undefined) {
    size = stringifyJson(entry).length;
    sizeCache.set(entry, size);
  }
  return size;
}

/** A member's log. Indexes start at 1. Compaction replaces a prefix with a snapshot. */
export class Log {
  #snapshot: Snapshot;
  /** The position of the last entry that was discarded in favour of a snapshot. */
  #lastCompacted = { index: 0, term: 0 };
  #entries: Entry[] = [];
  /** The latest configuration in the entries, or else the snapshot's configuration. */
  #configuration: { index: number; members: readonly Member[] };

  /**
   * Creates an empty log.
   *
   * @param members The initial configuration.
   */
  constructor(members: readonly Member[]) {
    // A placeholder: a snapshot at index 0 covers no entries, so it has no data.
    this.#snapshot = { index: 0, term: 0, members, data: "" };
    this.#configuration = { index: 0, members };
  }

  /** The index of the last entry, even if compacted; 0 if there is none. */
  get lastIndex(): number {
    return this.#lastCompacted.index + this.#entries.length;
  }

  /** The term of the last entry, even if compacted; 0 if there is none. */
  get lastTerm(): number {
    return this.#entries.at(-1)?.term ?? this.#lastCompacted.term;
  }

  /** The index of the first retained entry; `lastIndex + 1` if there is none. */
  get firstIndex(): number {
    return this.#lastCompacted.index + 1;
  }

  /**
   * The latest snapshot. It covers all discarded entries, and may overlap the
   * retained entries.
   */
  get snapshot(): Snapshot {
    return this.#snapshot;
  }

  /** Whether the log contains a command, or a snapshot that may include commands. */
  get hasData(): boolean {
    return this.#snapshot.index > 0 ||
      this.#entries.some(({ command }) => command !== undefined);
  }

  /** The latest configuration in the log, committed or not (§4.1 of the thesis). */
  get members(): readonly Member[] {
    return this.#configuration.members;
  }

  /** The index of the entry or snapshot from which `members` was taken. */
  get membersIndex(): number {
    return this.#configuration.index;
  }

  /**
   * Returns the term of an entry. The term of the last compacted entry is still
   * known.
   *
   * @param index The entry's index. Index 0 has term 0.
   * @returns `undefined` if the log doesn't contain the entry.
   */
  termAt(index: number): number | undefined {
    return index === this.#lastCompacted.index
      ? this.#lastCompacted.term
      : this.entryAt(index)?.term;
  }

  /**
   * The term of an entry that the caller knows to be in the log.
   *
   * @throws {RangeError} The log doesn't contain the entry.
   */
  knownTermAt(index: number): number {
    const term = this.termAt(index);
    if (term === undefined) {
      throw new RangeError(`The log has no entry ${index}`);
    }
    return term;
  }

  /** The entry at an index; `undefined` if the log doesn't contain it. */
  entryAt(index: number): Entry | undefined {
    return this.#entries[index - this.firstIndex];
  }

  /**
   * Returns a range of entries.
   *
   * @param from The first index, at least `firstIndex`.
   * @param to The last index, inclusive.
   * @param maxChars The maximum total length of the entries' JSON. The first
   * entry is returned even if it exceeds the limit.
   */
  slice(
    from: number,
    to: number = this.lastIndex,
    maxChars: number = Infinity,
  ): Entry[] {
    const entries = this.#entries.slice(
      from - this.firstIndex,
      to - this.firstIndex + 1,
    );
    if (maxChars === Infinity) return entries;
    let totalChars = 0;
    let count = 0;
    for (const entry of entries) {
      totalChars += sizeOf(entry);
      if (totalChars > maxChars && count > 0) return entries.slice(0, count);
      count++;
    }
    return entries;
  }

  /** Appends an entry. A configuration entry takes effect immediately. */
  append(entry: Entry): void {
    this.#entries.push(entry);
    const { members } = entry;
    if (members) this.#configuration = { index: this.lastIndex, members };
  }

  /**
   * Removes an entry and all later ones.
   *
   * @param index The entry's index, from `firstIndex` to `lastIndex + 1`.
   */
  truncate(index: number): void {
    this.#entries.length = index - this.firstIndex;
    if (this.#configuration.index >= index) this.#reloadConfiguration();
  }

  /**
   * Replaces entries with a snapshot of this member's own state.
   *
   * @param keepCount The number of entries covered by the snapshot to keep for
   * lagging followers.
   */
  compact(snapshot: Snapshot, keepCount: number): void {
    this.#snapshot = snapshot;
    const index = snapshot.index - keepCount;
    if (index <= this.#lastCompacted.index) return;
    const term = this.knownTermAt(index);
    this.#entries = this.slice(index + 1);
    this.#lastCompacted = { index, term };
  }

  /**
   * Installs the leader's snapshot. Later entries stay if the log contains the
   * snapshot's last entry (§7).
   */
  restore(snapshot: Snapshot): void {
    const { index, term } = snapshot;
    this.#entries = this.termAt(index) === term ? this.slice(index + 1) : [];
    this.#lastCompacted = { index, term };
    this.#snapshot = snapshot;
    this.#reloadConfiguration();
  }

  /** Finds the latest configuration in the entries, falling back to the snapshot. */
  #reloadConfiguration(): void {
    for (let index = this.lastIndex; index >= this.firstIndex; index--) {
      const members = this.entryAt(index)?.members;
      if (members) {
        this.#configuration = { index, members };
        return;
      }
    }
    const { index, members } = this.#snapshot;
    this.#configuration = { index, members };
  }
}

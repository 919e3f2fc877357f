/** The log of a member. Indexes start at 1. A snapshot may replace the first entries. */
import type { Entry, Member, Snapshot } from "./messages.ts";

/** Size of each entry as JSON, in characters. */
const sizes = new WeakMap<Entry, number>();

function sizeOf(entry: Entry): number {
  let size = sizes.get(entry);
  if (size === undefined) {
    size = JSON.stringify(entry).length;
    sizes.set(entry, size);
  }
  return size;
}

/** The log of a member. */
export class Log {
  #snapshot: Snapshot;
  /** The position of the last entry that was removed. */
  #lastRemoved = { index: 0, term: 0 };
  #entries: Entry[] = [];
  /** The latest configuration in the log, or that of the snapshot. */
  #configuration: { index: number; members: readonly Member[] };

  /**
   * Creates an empty log.
   *
   * @param members The initial configuration.
   */
  constructor(members: readonly Member[]) {
    this.#snapshot = { index: 0, term: 0, members, data: "" };
    this.#configuration = { index: 0, members };
  }

  /** The index of the last entry; 0 if the log is empty. */
  get lastIndex(): number {
    return this.#lastRemoved.index + this.#entries.length;
  }

  /** The term of the last entry; 0 if the log is empty. */
  get lastTerm(): number {
    return this.#entries.at(-1)?.term ?? this.#lastRemoved.term;
  }

  /** The index of the first entry that the log still contains. */
  get firstIndex(): number {
    return this.#lastRemoved.index + 1;
  }

  /** The latest snapshot. It covers all removed entries, and may cover some others. */
  get snapshot(): Snapshot {
    return this.#snapshot;
  }

  /** Whether the log has a command, or a snapshot that may cover one. */
  get hasData(): boolean {
    return this.#snapshot.index > 0 ||
      this.#entries.some(({ command }) => command !== undefined);
  }

  /** The latest configuration in the log, committed or not (§4.1 of the thesis). */
  get members(): readonly Member[] {
    return this.#configuration.members;
  }

  /** The index of the latest configuration. */
  get membersIndex(): number {
    return this.#configuration.index;
  }

  /**
   * The term of an entry.
   *
   * @param index The entry's index. Index 0 has term 0.
   * @returns `undefined` if the log doesn't contain the entry.
   */
  termAt(index: number): number | undefined {
    return index === this.#lastRemoved.index
      ? this.#lastRemoved.term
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
   * Consecutive entries.
   *
   * @param from The index of the first one.
   * @param to The index of the last one.
   * @param maxSize Maximum size of all entries together, in characters. The first entry may be larger.
   */
  slice(from: number, to = this.lastIndex, maxSize = Infinity): Entry[] {
    const entries = this.#entries.slice(
      from - this.firstIndex,
      to - this.firstIndex + 1,
    );
    if (maxSize === Infinity) return entries;
    let size = 0;
    let count = 0;
    for (const entry of entries) {
      size += sizeOf(entry);
      if (size > maxSize && count > 0) return entries.slice(0, count);
      count++;
    }
    return entries;
  }

  /** Adds an entry. */
  append(entry: Entry): void {
    this.#entries.push(entry);
    const { members } = entry;
    if (members) this.#configuration = { index: this.lastIndex, members };
  }

  /**
   * Removes an entry and all later ones.
   *
   * @param index The entry's index.
   */
  truncate(index: number): void {
    this.#entries.length = index - this.firstIndex;
    if (this.#configuration.index >= index) this.#reloadConfiguration();
  }

  /**
   * Replaces entries with a snapshot of this member's own state.
   *
   * @param keep How many of the entries that it covers to keep, for followers that are a little behind.
   */
  compact(snapshot: Snapshot, keep: number): void {
    this.#snapshot = snapshot;
    const index = snapshot.index - keep;
    if (index <= this.#lastRemoved.index) return;
    const term = this.knownTermAt(index);
    this.#entries = this.slice(index + 1);
    this.#lastRemoved = { index, term };
  }

  /**
   * Installs the leader's snapshot. Later entries stay if the log contains the
   * snapshot's last entry (§7).
   */
  restore(snapshot: Snapshot): void {
    const { index, term } = snapshot;
    this.#entries = this.termAt(index) === term ? this.slice(index + 1) : [];
    this.#lastRemoved = { index, term };
    this.#snapshot = snapshot;
    this.#reloadConfiguration();
  }

  /** Adopts the latest configuration in the entries, or else that of the snapshot. */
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

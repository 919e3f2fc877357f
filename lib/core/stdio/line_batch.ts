/** Lines that wait to be written, each with the time at which it expires. */
export class LineBatch {
  #lines: string[] = [];
  /**
   * The expiry times, run-length encoded: each entry applies from its position
   * up to the next entry. All replies to one read expire together, so the list
   * stays short. Lines before the first entry never expire.
   */
  #expiryRuns: { position: number; expiresAt: number }[] = [];
  #lastExpiresAt = Infinity;
  #earliestExpiresAt = Infinity;

  get size(): number {
    return this.#lines.length;
  }

  /** Whether any line has an expiry time. */
  get mayExpire(): boolean {
    return this.#earliestExpiresAt !== Infinity;
  }

  /** @param expiresAt `Infinity` for a line that never expires. */
  add(line: string, expiresAt: number): void {
    if (expiresAt !== this.#lastExpiresAt) {
      this.#expiryRuns.push({ position: this.size, expiresAt });
      this.#lastExpiresAt = expiresAt;
      if (expiresAt < this.#earliestExpiresAt) {
        this.#earliestExpiresAt = expiresAt;
      }
    }
    this.#lines.push(line);
  }

  /** Removes all lines, and returns them. */
  takeAll(): string[] {
    const lines = this.#lines;
    this.clear();
    return lines;
  }

  /** Removes all lines, and returns those that have not expired. */
  takeUnexpired(now: number): string[] {
    if (this.#earliestExpiresAt >= now) return this.takeAll();
    const expiryByPosition = new Map(
      this.#expiryRuns.map(({ position, expiresAt }) => [position, expiresAt]),
    );
    const unexpired: string[] = [];
    let expiresAt = Infinity;
    for (const [position, line] of this.takeAll().entries()) {
      expiresAt = expiryByPosition.get(position) ?? expiresAt;
      if (expiresAt >= now) unexpired.push(line);
    }
    return unexpired;
  }

  clear(): void {
    this.#lines = [];
    this.#expiryRuns = [];
    this.#lastExpiresAt = Infinity;
    this.#earliestExpiresAt = Infinity;
  }
}

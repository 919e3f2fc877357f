/** The clock of a simulated process. */

/**
 * A clock that may run too fast or too slow. It also models CPU time. A turn,
 * in which the process handles one message or timer, takes no simulated time.
 * Instead, this clock jumps ahead during the turn, and the process is busy
 * until the simulation has caught up.
 *
 * "World" times are simulated times. "Local" times are readings of this clock.
 */
export class ProcessClock {
  readonly #worldNowUs: () => number;
  /**
   * The clock read `#baseLocalUs` at the simulated time `#baseWorldUs`, and has
   * run at `#rate` since then.
   */
  #baseLocalUs = 0;
  #baseWorldUs = 0;
  #rate = 1;
  /** The CPU time that the current turn has used. */
  #turnWorkUs = 0;
  /** The simulated time until which the process is busy. */
  #freeAtUs = 0;

  /** @param worldNowUs Returns the simulated time in whole µs. */
  constructor(worldNowUs: () => number) {
    this.#worldNowUs = worldNowUs;
  }

  /**
   * The speed relative to simulated time. At 2, the clock runs twice as fast.
   */
  get rate(): number {
    return this.#rate;
  }

  set rate(rate: number) {
    const worldUs = this.#worldNowUs();
    // While the process is busy, the base is already at the end of its work.
    if (worldUs > this.#baseWorldUs) {
      this.#baseLocalUs = this.#toLocalUs(worldUs);
      this.#baseWorldUs = worldUs;
    }
    this.#rate = rate;
  }

  /** The current time on this clock, in µs. */
  get nowUs(): number {
    return this.#toLocalUs(this.#worldNowUs()) + this.#turnWorkUs;
  }

  /** The current time on this clock, in ms. */
  get nowMs(): number {
    return this.nowUs / 1000;
  }

  /**
   * The timestamp for a message that arrives now, in ms. While the process is
   * busy, the timestamp is earlier than `nowMs`, which has jumped to the end of
   * the work.
   */
  get arrivalMs(): number {
    // Unlike in `#toLocalUs`, this may be negative: the base of a busy process
    // lies in the future.
    const elapsedUs = (this.#worldNowUs() - this.#baseWorldUs) * this.#rate;
    return (this.#baseLocalUs + Math.floor(elapsedUs)) / 1000;
  }

  /** Whether the process can take a turn. */
  get isFree(): boolean {
    return this.#worldNowUs() >= this.#freeAtUs;
  }

  /**
   * The earliest simulated time at which the process can take a turn, in µs.
   */
  get nextTurnUs(): number {
    return Math.max(this.#worldNowUs(), this.#freeAtUs);
  }

  /** Marks the process as idle after a restart. The time is not reset. */
  restart(): void {
    this.#freeAtUs = this.#worldNowUs();
  }

  /**
   * Advances the clock by the time that some work in the current turn takes.
   */
  addWorkTime(ms: number): void {
    this.#turnWorkUs += ms * 1000;
  }

  /**
   * Ends the turn. The process then stays busy for the CPU time that the turn
   * used.
   */
  endTurn(): void {
    if (this.#turnWorkUs === 0) return;
    this.#freeAtUs = this.#worldNowUs() + this.#turnWorkUs;
    // The clock has counted the work already. Move the base to the end of the
    // work, so that this time isn't counted again.
    this.#baseLocalUs = this.nowUs;
    this.#baseWorldUs = this.#freeAtUs;
    this.#turnWorkUs = 0;
  }

  /**
   * Returns the earliest simulated time, in whole µs, at which the process can
   * take a turn and its clock has reached `localUs`.
   */
  nextTurnUsAt(localUs: number): number {
    const elapsedUs = Math.ceil((localUs - this.#baseLocalUs) / this.#rate);
    let worldUs = Math.max(this.nextTurnUs, this.#baseWorldUs + elapsedUs);
    // Floating-point rounding may leave the clock just short of the time.
    while (this.#toLocalUs(worldUs) < localUs) worldUs++;
    return worldUs;
  }

  #toLocalUs(worldUs: number): number {
    // The clock stands still until the simulation reaches the base.
    const elapsedUs = Math.max(0, worldUs - this.#baseWorldUs);
    return this.#baseLocalUs + Math.floor(elapsedUs * this.#rate);
  }
}

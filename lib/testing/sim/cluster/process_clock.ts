/** The clock of a simulated process. */

/**
 * A clock that may run too fast or too slow. It also counts the time that the
 * process computes: a turn, in which it handles one message or timer, takes no
 * simulated time. Instead, this clock jumps ahead during the turn, and the
 * process is busy until the simulation has caught up.
 */
export class ProcessClock {
  readonly #worldNowUs: () => number;
  /** The clock showed `#shownUs` at the time `#sinceUs`, and has run at `#rate` since. */
  #shownUs = 0;
  #sinceUs = 0;
  #rate = 1;
  /** The time that the current turn has spent computing. */
  #computedUs = 0;
  /** The simulated time until which the process is busy. */
  #freeAtUs = 0;

  /** @param worldNowUs Returns the simulated time in whole µs. */
  constructor(worldNowUs: () => number) {
    this.#worldNowUs = worldNowUs;
  }

  /** The speed relative to simulated time. At 2, the clock runs twice as fast. */
  get rate(): number {
    return this.#rate;
  }

  set rate(rate: number) {
    const now = this.#worldNowUs();
    // While the process is busy, its time has already been counted.
    if (now > this.#sinceUs) {
      this.#shownUs = this.#shownAt(now);
      this.#sinceUs = now;
    }
    this.#rate = rate;
  }

  /** The time that the process reads, in whole µs. */
  get nowUs(): number {
    return this.#shownAt(this.#worldNowUs()) + this.#computedUs;
  }

  /** The time that the process reads, in ms. */
  get nowMs(): number {
    return this.nowUs / 1000;
  }

  /**
   * The timestamp for a message that arrives now, in ms. While the process is
   * busy, it is earlier than `nowMs`, which has jumped to the end of the work.
   */
  get arrivalMs(): number {
    const passedUs = (this.#worldNowUs() - this.#sinceUs) * this.#rate;
    return (this.#shownUs + Math.floor(passedUs)) / 1000;
  }

  /** Whether the process can take a turn. */
  get isFree(): boolean {
    return this.#worldNowUs() >= this.#freeAtUs;
  }

  /** The earliest simulated time at which the process can take a turn, in µs. */
  get nextTurnUs(): number {
    return Math.max(this.#worldNowUs(), this.#freeAtUs);
  }

  /** Frees the process, because a restart abandons its work. */
  restart(): void {
    this.#freeAtUs = this.#worldNowUs();
  }

  /** Advances the clock by the time that some work in the current turn takes. */
  compute(ms: number): void {
    this.#computedUs += ms * 1000;
  }

  /** Ends the turn. The process then stays busy for as long as it has computed. */
  endTurn(): void {
    if (this.#computedUs === 0) return;
    this.#freeAtUs = this.#worldNowUs() + this.#computedUs;
    this.#shownUs = this.nowUs;
    this.#sinceUs = this.#freeAtUs;
    this.#computedUs = 0;
  }

  /**
   * Returns the earliest simulated time, in whole µs, at which the process can
   * take a turn and its clock shows a given time.
   *
   * @param shownUs The time on this clock, in µs.
   */
  whenShows(shownUs: number): number {
    const passedUs = Math.ceil((shownUs - this.#shownUs) / this.#rate);
    let at = Math.max(this.nextTurnUs, this.#sinceUs + passedUs);
    // Floating-point rounding may leave the clock just short of the time.
    while (this.#shownAt(at) < shownUs) at++;
    return at;
  }

  #shownAt(us: number): number {
    const passedUs = Math.max(0, us - this.#sinceUs);
    return this.#shownUs + Math.floor(passedUs * this.#rate);
  }
}

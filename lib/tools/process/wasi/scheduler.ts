/**
 * The WebAssembly program's side of the memory that it shares with the test:
 * its clocks, and the points at which it blocks so that the test can run.
 */
import { READING_NS } from "../node_clock.ts";
import { type Channel, Turn, Value } from "./channel.ts";
import type { Pipe } from "./pipe.ts";

/** Unwinds the stack of a program that the test has killed. */
export class Killed extends Error {}

/**
 * Blocks a program's thread while the test runs. Each method that blocks may
 * throw {@linkcode Killed}.
 */
export class Scheduler {
  readonly channel: Channel;
  /** Called before the program blocks. */
  onPause: (() => void) | undefined;

  constructor(channel: Channel) {
    this.channel = channel;
  }

  /** The monotonic clock. */
  get nowNs(): number {
    return this.channel.get(Value.nowNs);
  }

  /** The wall clock minus the monotonic clock. */
  get wallOffsetNs(): bigint {
    return this.channel.wallOffsetNs;
  }

  /** Whether a read of stdin would return at once. */
  get hasInput(): boolean {
    return this.channel.stdin.length > 0 || this.channel.is(Value.inputEnds);
  }

  /**
   * Whether the present call must fail, so that the program prints its stacks.
   * Only one call does.
   */
  takeFailure(): boolean {
    const fails = this.channel.is(Value.failsCall);
    this.channel.set(Value.failsCall, 0);
    return fails;
  }

  /** Reads the monotonic clock, which moves it. */
  readClock(): number {
    this.channel.add(Value.nowNs, READING_NS);
    return this.nowNs;
  }

  /**
   * Counts a system call. Blocks first if the program has used up its calls.
   */
  countCall(): void {
    if (this.channel.get(Value.calls) === 0) this.#block(Turn.busy);
    this.channel.add(Value.calls, -1);
  }

  /** Blocks until input arrives, or until a time. It may return earlier. */
  wait(untilNs: number): void {
    this.channel.set(Value.untilNs, untilNs);
    this.#block(Turn.waiting);
  }

  /** Asks the test how long to wait before the lock at `place`, in ns. */
  askAtLock(place: number): number {
    this.channel.set(Value.place, place);
    this.#block(Turn.atLock);
    return this.channel.get(Value.holdNs);
  }

  /** Writes all bytes to stdout or stderr. */
  write(pipe: Pipe, bytes: Uint8Array): void {
    let rest = pipe.write(bytes);
    while (rest.length > 0) {
      this.#block(Turn.full);
      rest = pipe.write(rest);
    }
  }

  /**
   * Reports an address at once, so that the test knows which output came after
   * it.
   */
  dial(address: Uint8Array): void {
    this.channel.dialled.write(address);
    this.#block(Turn.full);
  }

  #block(reason: Turn): void {
    const { channel } = this;
    // A program with exception handlers can catch `Killed`, and call again.
    if (!channel.is(Value.killed)) {
      this.onPause?.();
      channel.pass(reason);
      channel.waitWhile(reason);
    }
    if (channel.is(Value.killed)) throw new Killed();
  }
}

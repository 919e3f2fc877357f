/** Stand-ins for the surroundings of a simulated cluster's parts. */
import {
  type Envelope,
  UNSENT,
} from "../../../../lib/testing/sim/cluster/envelope.ts";
import type { PipesWorld } from "../../../../lib/testing/sim/cluster/pipes_world.ts";
import type { ObservedRpc } from "../../../../lib/testing/checkers/observed_rpc.ts";
import { EventQueue } from "../../../../lib/testing/util/event_queue.ts";
import { Random } from "../../../../lib/util/random.ts";

/** A scheduler whose time moves only when a test says so. */
export class FakeTime {
  readonly queue = new EventQueue();
  us = 0;
  readonly nowUs = (): number => this.us;
  readonly schedule = (us: number, fn: () => void): () => void =>
    this.queue.schedule(us, fn);

  /** Runs the events up to a time. */
  runTo(us: number): void {
    while (this.queue.nextTime <= us) {
      this.us = this.queue.nextTime;
      this.queue.take()();
    }
    this.us = us;
  }
}

/** Returns the given answers in order. After them, `chance` returns `usually`, and `int` returns 0. */
export class ScriptedRandom extends Random {
  chances: boolean[];
  ints: number[];
  usually = false;

  constructor(
    { chances = [], ints = [] }: { chances?: boolean[]; ints?: number[] } = {},
  ) {
    super(0, "");
    this.chances = chances;
    this.ints = ints;
  }

  override chance(): boolean {
    return this.chances.shift() ?? this.usually;
  }

  /** `Infinity` in the script stands for the highest possible number. */
  override int(count: number): number {
    return Math.min(this.ints.shift() ?? 0, count - 1);
  }
}

/** Records all that pipes report. */
export class FakePipesWorld extends FakeTime implements PipesWorld {
  readonly sent: string[] = [];
  readonly transfers: string[] = [];
  readonly violations: string[] = [];
  wakes = 0;

  setTimer(fn: () => void, delayMs: number): () => void {
    return this.schedule(this.us + delayMs * 1000, fn);
  }
  wake(): void {
    this.wakes++;
  }
  send({ line }: Envelope): void {
    this.sent.push(line);
  }
  recordTransfer(direction: string, bytes: number): void {
    this.transfers.push(`${direction} ${bytes}`);
  }
  reportViolation(text: string): void {
    this.violations.push(text);
  }
}

/** Returns an envelope from n1 to n0. */
export function envelope(
  line: string,
  fields: Partial<Envelope> = {},
): Envelope {
  return {
    src: "n1",
    dest: "n0",
    line,
    number: UNSENT,
    message: undefined,
    ...fields,
  };
}

export function encode(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

/** Returns an RPC that waits for its reply. */
export function pendingRpc(id: number, dest: string): ObservedRpc {
  return {
    id,
    dest,
    priorMessageCount: 0,
    registeredAt: 0,
    deadline: 1,
    signal: undefined,
    mayForward: false,
    answer: undefined,
    isSettled: false,
  };
}

/**
 * Shows the time of a test to its observers, in a file. A node's own clocks
 * would not do: they may have faults, and in virtual time each reading moves
 * them.
 */
import { closeSync, openSync, writeSync } from "node:fs";
import { join } from "node:path";
import {
  CLOCK_FILE,
  type LineCount,
  type Report,
} from "../languages/shared/observer.ts";
import type { TestTime } from "../process/machine.ts";

/** In real time, the file is renewed at this interval, in ms. */
const TICK_MS = 2;

/** The file with the time of one test. */
export class SharedClock {
  readonly #fd: number;
  readonly #time: Pick<TestTime, "nowUs">;
  readonly #ms = new Float64Array(1);
  readonly #ticks: ReturnType<typeof setInterval> | undefined;

  constructor(
    folder: string,
    time: Pick<TestTime, "nowUs">,
    isRealTime: boolean,
  ) {
    this.#fd = openSync(join(folder, CLOCK_FILE), "w");
    this.#time = time;
    this.publish();
    if (isRealTime) this.#ticks = setInterval(() => this.publish(), TICK_MS);
  }

  /** Writes the present time. Call it before a node runs, or gets input. */
  publish(): void {
    this.#ms[0] = this.#time.nowUs() / 1000;
    writeSync(this.#fd, this.#ms, 0, this.#ms.byteLength, 0);
  }

  close(): void {
    clearInterval(this.#ticks);
    closeSync(this.#fd);
  }
}

/**
 * Moves the times of a report's lines to the clock of the run's messages.
 *
 * @param startUs The time of the first request on the shared clock.
 */
export function shiftLineTimes(report: Report, startUs: number): Report {
  const shift = (ms: number) => {
    // The set-up may end in the same µs, but a request takes time to arrive.
    const us = Math.round(ms * 1000) - startUs || -1;
    return us / 1000;
  };
  const shiftLine = (line: LineCount): LineCount => ({
    ...line,
    ...line.firstMs !== undefined && { firstMs: shift(line.firstMs) },
    ...line.lastMs !== undefined && { lastMs: shift(line.lastMs) },
  });
  const counts = report.counts?.map((file) => ({
    ...file,
    lines: file.lines.map(shiftLine),
  }));
  return { ...report, counts };
}

/**
 * Records the stack behind each write to stdout of a compiled program, by
 * reading its memory, and follows its line counters. The report lets Gyre show
 * the source line that sent each message.
 */
import { statSync, writeFileSync } from "node:fs";
import { getOrInsert } from "../../util/get_or_insert.ts";
import type { Runtime } from "../languages/runtime.ts";
import {
  MAX_RECORDED,
  type Memory,
  type MemoryReader,
  type Registers,
  type Report,
  type Stack,
  type Writer,
} from "../languages/shared/observer.ts";
import { CountSampler } from "./count_sampler.ts";

/** Collects the writes of one process. */
export class Recorder {
  readonly #reader: MemoryReader;
  readonly #sampler: CountSampler;
  readonly #facts: Pick<Report, "runtime" | "builtMs">;
  readonly #stacks: Stack[] = [];
  /** The index of each stack, by its addresses. */
  readonly #indices = new Map<string, number>();
  readonly #writes: [stack: number, text: string][] = [];
  #exit: Stack | undefined;
  #characters = 0;

  private constructor(reader: MemoryReader, runtime: string, program: string) {
    this.#reader = reader;
    this.#sampler = new CountSampler(reader.counters());
    this.#facts = { runtime, builtMs: statSync(program).mtimeMs };
  }

  /**
   * Creates a recorder, or returns `undefined` if Gyre can't read the stacks of
   * this program.
   *
   * @param program The path of the program's file.
   */
  static of(
    runtime: Runtime | undefined,
    program: string,
    memory: Memory,
  ): Recorder | undefined {
    if (runtime === undefined) return undefined;
    try {
      const reader = runtime.observer?.reader?.(memory);
      return reader ? new Recorder(reader, runtime.name, program) : undefined;
    } catch (error) {
      // A reader runs out of bounds if the program's tables are damaged.
      if (error instanceof RangeError) return undefined;
      throw error;
    }
  }

  /** Records a write to stdout. */
  add(writer: Writer, text: string): void {
    this.#characters += text.length;
    if (this.#characters > MAX_RECORDED) return;
    // A line break that only ends the previous write needs no stack.
    const previousText = this.#writes.at(-1)?.[1] ?? "";
    const endsLine = text === "\n" && !previousText.endsWith("\n");
    const addresses = endsLine ? [] : this.#reader.unwind(writer);
    const index = getOrInsert(this.#indices, addresses.join(), () => {
      this.#stacks.push(addresses.flatMap(this.#reader.placesAt));
      return this.#stacks.length - 1;
    });
    this.#writes.push([index, text]);
  }

  /** Forgets the last write, because the program will repeat it. */
  undo(): void {
    this.#writes.pop();
  }

  /** Records the calls with which the program ends itself. */
  addExit(thread?: Registers): void {
    const stack = this.#reader.unwindExit(thread).flatMap(
      this.#reader.placesAt,
    );
    if (stack.length > 0) this.#exit = stack;
  }

  /** Records that the program has run at a time of the test, in µs. */
  sample(us: number): void {
    this.#sampler.sample(us / 1000);
  }

  /**
   * Takes a last sample, and writes the report. Call it while the program's
   * memory still exists.
   */
  save(path: string, us: number): void {
    try {
      this.sample(us);
      const report: Report = {
        ...this.#facts,
        stacks: this.#stacks,
        writes: this.#writes,
        files: this.#reader.files(),
        counts: this.#sampler.counts(),
        exit: this.#exit,
        unreleased: this.#reader.unreleased(),
      };
      writeFileSync(path, JSON.stringify(report));
    } catch {
      // The program must be ended even if the disk is full. The user is told
      // that there is no report.
    }
  }
}

/** Looks up how often and when the source lines ran in the nodes of a repeat. */
import type { LineCount } from "../languages/shared/observer.ts";
import { linesOf } from "../source/span.ts";
import type { ObservedProcess, ObservedRun } from "./observed_run.ts";
import type { Part } from "./program_text.ts";
import type { SourceFiles } from "./source_files.ts";

/** The counts of one process, by file and by line. */
export type ProcessCounts = ReadonlyMap<string, ReadonlyMap<number, LineCount>>;

/**
 * The latest phase in which some code ran. "set-up" is the time before the first
 * request. Code whose counts or times are missing is "unknown".
 */
export type Phase = "never" | "set-up" | "requests" | "unknown";

/** The line counts of all processes in a repeat. */
export class RunCounts {
  /** The processes that have counted their lines. */
  readonly byProcess: ReadonlyMap<ObservedProcess, ProcessCounts>;
  readonly #isComplete: boolean;
  readonly #sources: SourceFiles;

  constructor(
    { processes }: Pick<ObservedRun, "processes">,
    sources: SourceFiles,
  ) {
    this.#sources = sources;
    const byProcess = new Map<ObservedProcess, ProcessCounts>();
    for (const process of processes) {
      const files = process.report?.counts?.map(({ file, lines }) =>
        [file, new Map(lines.map((count) => [count.line, count]))] as const
      );
      if (files) byProcess.set(process, new Map(files));
    }
    this.byProcess = byProcess;
    this.#isComplete = byProcess.size === processes.length;
  }

  /** Returns how often all nodes together ran a line. */
  totalAt(file: string, line: number): number {
    return this.#countsOf(file, [line]).reduce(
      (sum, { count }) => sum + count,
      0,
    );
  }

  /**
   * Whether any node entered a loop before the first request. Without times, a
   * loop counts if a node entered it only once, and so not for each request.
   */
  hasStartedInSetUp(loop: Part): boolean {
    const hasStartedOnce = this.#countsOf(loop.file, [loop.from])
      .some(({ count, firstMs }) => count === 1 && firstMs === undefined);
    return hasStartedOnce || this.#countsOf(loop.file, linesOf(loop))
      .some(({ firstMs = 0 }) => firstMs < 0);
  }

  /** Returns the latest phase in which any node ran a function, or a branch of one. */
  phaseOf(part: Part): Phase {
    const { functions } = this.#sources(part.file);
    // The first line may have the count of the definition, and not of the calls.
    return this.phaseOfLines(part.file, functions.ownLines(part).slice(1));
  }

  /** Returns the latest phase in which any node ran one of some lines. */
  phaseOfLines(file: string, lines: readonly number[]): Phase {
    const counts = this.#countsOf(file, lines);
    const ran = counts.filter(({ count }) => count > 0);
    if (ran.some(({ lastMs = -1 }) => lastMs >= 0)) return "requests";
    const lacksTimes = ran.some(({ lastMs }) => lastMs === undefined);
    if (!this.#isComplete || counts.length === 0 || lacksTimes) {
      return "unknown";
    }
    return ran.length > 0 ? "set-up" : "never";
  }

  #countsOf(file: string, lines: readonly number[]): LineCount[] {
    return [...this.byProcess.values()].flatMap((files) =>
      lines.flatMap((line) => files.get(file)?.get(line) ?? [])
    );
  }
}

/** `gyre test --watch`: tests again after each change of the source. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { shownPath } from "../../../tools/languages/shared/program_errors.ts";
import {
  createRunFolder,
  removeRunFolder,
} from "../../../tools/process/run_folder.ts";
import { sentenceRows } from "../../../tools/report/story/style.ts";
import { paintFor } from "../../../tools/report/terminal/verdict_colour.ts";
import {
  interruptibly,
  outlastInterrupts,
} from "../../../tools/system/interrupt.ts";
import { UsageError } from "../../../util/command_line.ts";
import { onAbort } from "../../../util/on_abort.ts";
import { plural } from "../../../util/plural.ts";
import {
  withArguments,
  withoutSwitch,
} from "../../challenges/raw_arguments.ts";
import type { Self } from "../../commands.ts";
import {
  eventsIn,
  type Round,
  type StepResult,
} from "../../shared/round/round.ts";
import { clearScreen, measureScreen } from "../../shared/round/screen.ts";
import { TEST, type TestValues } from "../../test_options/flags.ts";
import { randomSeed } from "../../test_options/options.ts";
import { onEnter } from "./enter.ts";
import { failureLine, lastLine } from "./last_line.ts";
import { Memory } from "./memory.ts";
import { RoundProcess } from "./round_process.ts";
import { Sources } from "./sources.ts";

/** The processes and the keyboard of a watch. */
export interface Surroundings {
  startRound(self: Self): Pick<RoundProcess, "play" | "end">;
  onEnter: typeof onEnter;
}

const REAL: Surroundings = {
  startRound: (self) => new RoundProcess(self),
  onEnter,
};

/**
 * Runs rounds until the user interrupts.
 *
 * @param args The user's arguments. Each round gets them without `--watch`, and
 * with a seed if they have none.
 */
export async function watch(
  self: Self,
  values: TestValues,
  args: readonly string[],
  surroundings: Surroundings = REAL,
): Promise<void> {
  const { samples, save } = values;
  if (save) {
    throw new UsageError("use --save first, and then --watch without it");
  }
  outlastInterrupts(); // a second Ctrl-C must not skip the clean-up
  const folder = createRunFolder();
  try {
    const rounds = new Watch(
      self,
      join(folder, "journal"),
      new Sources(samples),
      surroundings,
    );
    const roundArgs = withoutSwitch(args, "--watch");
    await interruptibly((signal) => rounds.run(values, roundArgs, signal));
  } finally {
    removeRunFolder(folder);
  }
}

interface Terminal {
  /** Whether each round starts on a cleared screen. */
  ownsScreen: boolean;
  /** Whether Enter starts a round. */
  hasKeyboard: boolean;
}

/** Runs one round for each change. A round searches and tests once, in a process of its own. */
class Watch {
  readonly #self: Self;
  /** The path of the file in which a round records its events. */
  readonly #journal: string;
  readonly #sources: Sources;
  readonly #surroundings: Surroundings;
  readonly #memory = new Memory();
  /** The process of the next round, which has started ahead of time. */
  #nextRound: ReturnType<Surroundings["startRound"]>;
  /** Ends the current wait for a change. */
  #wakeUp = new AbortController();

  constructor(
    self: Self,
    journal: string,
    sources: Sources,
    surroundings: Surroundings,
  ) {
    this.#surroundings = surroundings;
    this.#sources = sources;
    this.#self = self;
    this.#nextRound = surroundings.startRound(self);
    this.#journal = journal;
  }

  /** Watches the program and the keyboard, and plays rounds until `signal` aborts. */
  async run(
    { bin = ".", json, seed: fixedSeed }: TestValues,
    args: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    this.#sources.add(bin, Infinity); // no file counts as changed yet
    const ownsScreen = !json && measureScreen() !== undefined;
    const wake = () => this.#wakeUp.abort();
    const stopReading = ownsScreen
      ? this.#surroundings.onEnter(wake)
      : undefined;
    onAbort(signal, wake);
    if (ownsScreen) clearScreen();
    const terminal = { ownsScreen, hasKeyboard: stopReading !== undefined };
    try {
      await this.#playRounds(args, fixedSeed, terminal, signal);
    } finally {
      wake(); // after an error, the wait for a change is still running
      stopReading?.();
      await this.#nextRound.end();
    }
  }

  /** Plays a round now and after each change, until `signal` aborts. */
  async #playRounds(
    args: readonly string[],
    fixedSeed: number | undefined,
    { ownsScreen, hasKeyboard }: Terminal,
    signal: AbortSignal,
  ): Promise<void> {
    const isSeedDrawn = fixedSeed === undefined;
    let seed = randomSeed();
    while (!signal.aborted) {
      const seedArgs = isSeedDrawn ? ["--seed", String(seed)] : [];
      const order = { args: withArguments(args, seedArgs), isSeedDrawn };
      // A change during the round cancels it.
      const change = this.#nextChange();
      const results = await this.#play(order, change);
      if (signal.aborted) break;
      this.#nextRound = this.#surroundings.startRound(this.#self);
      if (results) this.#printEnd(results, { hasKeyboard });

      const files = await change;
      if (signal.aborted) break;
      this.#memory.addChanges(files);
      if (!this.#mayHaveFixedFailure(files)) seed = randomSeed();
      printHeading(describeReason(files, fixedSeed), { ownsScreen });
    }
  }

  /** Whether the user has changed files after a failure. Only the same seed can then confirm a fix. */
  #mayHaveFixedFailure(changedFiles: readonly string[]): boolean {
    return changedFiles.length > 0 && this.#memory.facts.failed.length > 0;
  }

  /** Resolves with the changed files. After Enter or Ctrl-C, there are none. */
  #nextChange(): Promise<string[]> {
    this.#wakeUp = new AbortController();
    return this.#sources.waitForChanges(this.#wakeUp.signal);
  }

  /** Runs one round, and cancels it when `cancellation` resolves. Returns its results if it ran to its end. */
  async #play(
    order: Pick<Round, "args" | "isSeedDrawn">,
    cancellation: Promise<unknown>,
  ): Promise<StepResult[] | undefined> {
    const round = { ...this.#memory.facts, ...order, journal: this.#journal };
    const startMs = Date.now();
    const hasFinished = await this.#nextRound.play(round, cancellation);
    const events = eventsIn(this.#journal);
    rmSync(this.#journal, { force: true });
    for (const event of events) {
      if (event.kind === "program") this.#sources.add(event.path, startMs);
      if (event.kind === "folder") removeRunFolder(event.path);
    }
    this.#memory.learn(events, hasFinished);
    return hasFinished
      ? events.filter((event) => event.kind === "result")
      : undefined;
  }

  #printEnd(
    results: readonly StepResult[],
    { hasKeyboard }: Pick<Terminal, "hasKeyboard">,
  ): void {
    const paint = paintFor(process.stderr, process.env);
    const files = plural(this.#sources.count, "file");
    const keys = `${hasKeyboard ? "Enter runs again. " : ""}Ctrl-C ends this.`;
    const status = paint(`${TEST.name}: watching ${files}. ${keys}`, "soft");
    const failure = failureLine(results);
    const width = { columns: measureScreen()?.columns };
    const failureRows = failure ? sentenceRows(failure, width) : [];
    console.error([
      status,
      lastLine(results, paint),
      ...failureRows.map((row) => paint(row, "invalid")),
    ].join("\n"));
  }
}

/** Separates a new round from the previous one. */
function printHeading(
  text: string,
  { ownsScreen }: Pick<Terminal, "ownsScreen">,
): void {
  if (ownsScreen) clearScreen();
  else console.error("");
  console.error(`──── ${text} ────`);
}

/** Says why a round starts. Without changed files, the user has pressed Enter. */
function describeReason(
  [first, ...others]: readonly string[],
  fixedSeed: number | undefined,
): string {
  const seed = fixedSeed === undefined ? "a new seed" : `seed ${fixedSeed}`;
  if (first === undefined) return `again, with ${seed}`;
  const more = others.length > 0
    ? ` and ${plural(others.length, "other file")}`
    : "";
  return `${shownPath(first)}${more} changed`;
}

/** `gyre test --watch`: tests again after each change of the source. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { createRunFolder, removeRunFolder } from "../../process/run_folder.ts";
import {
  interruptibly,
  outlastInterrupts,
} from "../../process/system/interrupt.ts";
import { removeStored } from "../../report/store/store.ts";
import { shownPath } from "../../runtimes/shared/toolchain.ts";
import { UsageError } from "../../util/command_line.ts";
import { harmless } from "../../util/harmless.ts";
import { plural } from "../../util/plural.ts";
import { withArguments, withoutSwitch } from "../challenges/arguments.ts";
import type { Self } from "../commands.ts";
import { TEST, type TestValues } from "../test_flags.ts";
import { randomSeed } from "../test_options.ts";
import {
  eventsIn,
  type Round,
  ROUND_VARIABLE,
  type RoundEvent,
} from "./round.ts";
import { Sources } from "./sources.ts";

/** A cancelled round gets this long to end its nodes, in ms. Then it is killed, and they end with it. */
const CANCEL_MS = 2000;

/**
 * Runs rounds until the user interrupts.
 *
 * @param args The arguments of each round, apart from its seed.
 */
export async function watch(
  self: Self,
  { bin, samples, save, seed }: TestValues,
  args: readonly string[],
): Promise<void> {
  if (save) {
    throw new UsageError("use --save first, and then --watch without it");
  }
  outlastInterrupts(); // a second Ctrl-C must not skip the clean-up
  const folder = createRunFolder();
  const state = new Watch(self, join(folder, "journal"), new Sources(samples));
  const own = withoutSwitch(args, "--watch");
  await interruptibly((signal) => state.run(bin!, own, seed, signal))
    .finally(() => removeRunFolder(folder));
}

class Watch {
  readonly #self: Self;
  readonly #journal: string;
  readonly #sources: Sources;
  /** The challenges that did not pass in their latest run. */
  readonly #failed = new Set<string>();
  /** The latest complete run of each challenge that this watch has stored. */
  readonly #kept = new Map<string, string>();

  constructor(self: Self, journal: string, sources: Sources) {
    this.#sources = sources;
    this.#self = self;
    this.#journal = journal;
  }

  async run(
    bin: string,
    args: readonly string[],
    fixedSeed: number | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    const sources = this.#sources;
    sources.add(bin, Infinity);
    let seed = randomSeed();
    while (true) {
      if (this.#failed.size === 0) seed = randomSeed();
      const added = fixedSeed === undefined ? ["--seed", String(seed)] : [];
      const change = sources.changes(signal);
      if (await this.#play(withArguments(args, added), change)) {
        const files = plural(sources.count, "file");
        console.error(`\n${TEST.name}: watching ${files}. Ctrl-C ends this.`);
      }
      const [first, ...others] = await change;
      if (first === undefined || signal.aborted) return;
      const more = others.length > 0
        ? ` and ${plural(others.length, "other file")}`
        : "";
      console.error(`\n──── ${harmless(shownPath(first))}${more} changed ────`);
    }
  }

  /** Runs one round, and cancels it when `cancellation` resolves. Returns whether it ran to its end. */
  async #play(
    args: readonly string[],
    cancellation: Promise<unknown>,
  ): Promise<boolean> {
    const { file, args: start } = this.#self;
    const round: Round = { journal: this.#journal, failed: [...this.#failed] };
    const startMs = Date.now();
    const child = spawn(file, [...start, "test", ...args], {
      stdio: ["pipe", "inherit", "inherit"],
      env: { ...process.env, [ROUND_VARIABLE]: JSON.stringify(round) },
    });
    const exit = once(child, "exit");
    const isWhole = await Promise.race([
      exit.then(() => true),
      cancellation.then(() => false),
    ]);
    child.stdin.on("error", () => {}).end();
    const timer = setTimeout(() => child.kill("SIGKILL"), CANCEL_MS);
    await exit;
    clearTimeout(timer);
    this.#learn(eventsIn(this.#journal), startMs);
    rmSync(this.#journal, { force: true });
    return isWhole;
  }

  /** Notes a round's programs and failures, and removes the runs that are cancelled or superseded. */
  #learn(events: readonly RoundEvent[], startMs: number): void {
    const stored = new Set(this.#kept.values());
    for (const event of events) {
      switch (event.kind) {
        case "program":
          this.#sources.add(event.path, startMs);
          break;
        case "not-started":
          this.#failed.add(event.name);
          break;
        case "began":
          stored.add(event.path);
          break;
        case "ended":
          if (event.path !== undefined) {
            stored.add(event.path);
            this.#kept.set(event.name, event.path);
          }
          if (event.hasFailed) this.#failed.add(event.name);
          else this.#failed.delete(event.name);
      }
    }
    for (const path of this.#kept.values()) stored.delete(path);
    for (const path of stored) removeStored(path);
  }
}

/**
 * Saves most of the quiet seconds before a run's final reads, in which the nodes' timers
 * can cost more than the rest of the run. A seed is first played with a short recovery.
 * Only a flawless pass counts. Any other result is dropped, and the seed is played in full,
 * so a failure and its command never depend on this.
 */
import { findWorkload } from "../../../testing/maelstrom/workloads.ts";
import type { TestResult } from "../../runner/result.ts";
import type { ScriptedRun } from "./draw_run.ts";

/** The short recovery, in ms. It outlasts the usual timers for gossip and retries. */
const SHORT_MS = 1200;
/**
 * One of this many seeds always has the full recovery, for bugs that show only late. The
 * number shares no factor with that of the styles of runs, so each style has such seeds.
 */
const FULL_EVERY = 5;
/** After this many short runs in vain, the nodes count as too slow for a short recovery. */
const MAX_IN_VAIN = 2;

/** Decides which seeds of one search are first played with a short recovery. */
export class ShortRecovery {
  #inVain = 0;

  /** Plays a run, with a short recovery if that proves enough. */
  async play<Played extends { result: TestResult }>(
    run: ScriptedRun,
    play: (run: ScriptedRun) => Promise<Played>,
  ): Promise<Played> {
    if (this.#inVain >= MAX_IN_VAIN || !mayShorten(run)) return await play(run);
    const short = await play({ ...run, recoveryMs: SHORT_MS });
    if (isFlawless(short.result)) return short;
    this.#inVain++;
    return await play(run);
  }
}

function mayShorten(run: ScriptedRun): boolean {
  if (run.seed % FULL_EVERY === 1 || run.recoveryMs <= SHORT_MS) return false;
  const workload = findWorkload(run.workload)?.create(run);
  if (!workload?.final || workload.recoveryMs !== undefined) return false;
  // After a fault, a late retry may apply a request twice. Only a set can't mind that.
  const hasFaults = run.script.faults.some(({ kind }) => kind !== "pause");
  return !hasFaults || workload.dataKind === "set";
}

function isFlawless({ outcome, hints, history }: TestResult): boolean {
  return outcome === "valid" && hints.length === 0 &&
    history.every(({ final, status }) => !final || status === "ok");
}

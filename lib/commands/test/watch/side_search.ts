/**
 * Lets a short search in real time share the machine and the screen with a test.
 * The first of them to fail gets the screen, and the search's load must not fail the test.
 */
import { isFailingGrade } from "../../../tools/diagnosis/analysis/ending.ts";
import {
  identifyFailure,
  isSameFailure,
} from "../../../tools/diagnosis/failure_identity.ts";
import type { CommandResult } from "../../../tools/report/terminal/command_result.ts";
import type { TestOptions } from "../../../tools/runner/options.ts";
import type { TestResult } from "../../../tools/runner/result.ts";
import { mayBeDelay } from "../../../tools/search/delays.ts";
import { problemText } from "../../../tools/search/short_run.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { RunContext, SideSearch } from "../../challenges/command.ts";
import { endingOfProgram, isFinding } from "../../shared/round/round.ts";

/** This many requests of one type, none of which got a reply, are no accident of timing. */
const MIN_IGNORED = 3;
/** If Gyre's own timers were this late, in ms, the nodes may have stood still for much longer. */
const STANDSTILL_MS = 1000;

/** The link from a search to the test beside it. */
export interface Side {
  /** Aborts when the test needs the search to end. */
  stop: AbortSignal;
  /** Reports that the search has begun to print a failure. */
  onFinding(): void;
}

/** Runs a short search, and prints its verdict. Without `side`, it runs alone. */
export type RunSearch = (side?: Side) => Promise<CommandResult>;

/** A search that starts at once, and runs while its creator goes on. */
export class RunningSearch implements SideSearch {
  readonly ended: Promise<void>;
  finding: CommandResult | undefined;
  readonly #run: RunSearch;
  readonly #stopper = new AbortController();
  #isPrintingFinding = false;
  #isCutShort = false;

  constructor(run: RunSearch) {
    this.#run = run;
    this.ended = this.#search({
      stop: this.#stopper.signal,
      onFinding: () => this.#isPrintingFinding = true,
    });
    this.ended.catch(() => {}); // the test awaits it later, and then gets the error
  }

  stop(): void {
    if (!this.#isPrintingFinding) this.#stopper.abort();
  }

  async makeUp(): Promise<void> {
    if (this.#isCutShort) await this.#search();
  }

  async #search(side?: Side): Promise<void> {
    const result = await this.#run(side);
    this.#isCutShort = result.ending.grade === "interrupted";
    if (isFinding(endingOfProgram(result))) this.finding = result;
  }
}

/** A test that has run beside a search. */
interface SharedRun {
  result: TestResult;
  options: Pick<TestOptions, "recoveryMs">;
  /** Whether hints fail the test. */
  strict: boolean | undefined;
}

/**
 * Waits for the search beside a test that has ended. A failed test stops that search
 * first, so that the user doesn't wait for the verdict.
 *
 * @returns Whether the test must run again alone, because a delay could explain its failure.
 */
export async function awaitSideSearch(
  search: SideSearch,
  { result, options, strict }: SharedRun,
  { progress, note }: Pick<RunContext, "progress" | "note">,
): Promise<boolean> {
  const hasFailed = result.outcome !== "valid";
  if (hasFailed) search.stop();
  progress("Waiting for the short search");
  await search.ended;
  const mayFail = hasFailed || strict === true;
  const mustRepeat = mayFail && mayBeDelay(result, options) &&
    !ignoresRequests(result) && !confirms(search.finding, result);
  if (mustRepeat) {
    const problem = hasFailed
      ? ` The problem was: ${problemText(result)}.`
      : "";
    note(
      `The short search may have slowed the test, so the test runs again alone.${problem}`,
    );
  }
  return mustRepeat;
}

/** Whether the search, which has its own guards against delays, has found the test's kind of failure. */
function confirms(
  finding: CommandResult | undefined,
  result: TestResult,
): boolean {
  const found = finding?.ending.failure;
  if (!found || !isFailingGrade(result.outcome)) return false;
  return isSameFailure(found, identifyFailure(result), "kind");
}

/** Whether the nodes have never answered some type of request. Nodes that are only slow answer late. */
function ignoresRequests(
  { history, rejections, longestLagMs = 0 }: TestResult,
): boolean {
  const hasLateReply = rejections.some(({ goneClient }) => goneClient);
  if (hasLateReply || longestLagMs >= STANDSTILL_MS) return false;
  return [...groupBy(history, ({ f }) => f).values()].some((requests) =>
    requests.length >= MIN_IGNORED &&
    requests.every(({ unanswered }) => unanswered)
  );
}

/**
 * Defines the interface of a stack rule. Each rule handles one thing that a
 * node's stacks can show, such as a crash or a forgotten lock.
 *
 * A repeat is a second run of a failed test, in which Gyre looks for source
 * lines.
 */
import type { TracedMessage } from "../../../testing/causes/messages/message.ts";
import type { Blame } from "../../../testing/causes/pointers.ts";
import type { TestResult } from "../../runner/result.ts";
import type { Stacks } from "../../runner/threads/stacks.ts";
import type { SourceLines } from "../analysis/source_lines.ts";
import type { Case } from "../case.ts";
import type { Period, SourceMark } from "../story/story.ts";
import type { Symptoms } from "../symptoms.ts";
import type { Note } from "../words/note.ts";

/** A run, with all that is known about its stacks. */
export interface StackedRun {
  result: TestResult;
  causes: Case["causes"];
  blame: Blame | undefined;
  /** The stacks of the node that seems to be stuck. */
  stacks: Stacks | undefined;
  /** The lines that a repeat has found, if Gyre has looked for them. */
  lines: SourceLines | undefined;
  /** Whether a repeat could find lines. */
  awaitsLines: boolean;
  /** Whether no message points to any part of the nodes' protocol. */
  lacksSuspect?: boolean;
  /**
   * The original run. It differs from `result` if the verdict describes the
   * repeat.
   */
  first: TestResult;
}

/** A rule's contributions to a diagnosis. Each method returns nothing, or `false`, if the rule doesn't apply to a run. */
export interface StackRule {
  /** Returns the notes on a run that is not valid. */
  notes?(run: Case): Note[];
  /** Returns the hints on a valid run that fail it with `--strict`. */
  mistakes?(result: TestResult): Note[];
  /** Returns the hints on a valid run that only warn of a risk. */
  risks?(result: TestResult): Note[];
  /** Returns the events to add to a timeline that shows `messages`. */
  periods?(result: TestResult, messages: readonly TracedMessage[]): Period[];
  /** Returns the source lines to mark, by importance. */
  places?(run: StackedRun): SourceMark[];
  /** Returns notes on what the marked lines can't show. `places` has the lines of all rules and of the timeline. */
  caveats?(run: StackedRun, places: readonly SourceMark[]): Note[];
  /** Whether the rule already has the failure's source lines, so that no repeat is needed. */
  hasLines?(run: Case, symptoms: Symptoms): boolean;
  /** Whether the failure depends on the order of threads. */
  isRace?(run: Case, blame: Blame): boolean;
}

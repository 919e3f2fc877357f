/** The declaration of something that a node's stacks can show, such as a forgotten lock. */
import type { TestResult } from "../../runner/result.ts";
import type { Blame } from "../../../testing/explain/pointers.ts";
import type { Stacks } from "../../runner/threads/stacks.ts";
import type { SourceLines } from "../analysis/source_lines.ts";
import type { Case } from "../case.ts";
import type { Note } from "../words/note.ts";
import type { TracedMessage } from "../../../testing/explain/messages/message.ts";
import type { Period, SourceMark } from "../story/story.ts";
import type { Symptoms } from "../symptoms.ts";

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
  /** The first run. It differs from `result` if that is the repeat's. */
  first: TestResult;
}

/** Each part tests its own condition, and returns nothing if that doesn't hold. */
export interface StackRule {
  /** Its statements about a run that is not valid. */
  notes?(run: Case): Note[];
  /** Its hints on a valid run. A mistake fails the run with `--strict`, and a caution doesn't. */
  mistakes?(result: TestResult): Note[];
  cautions?(result: TestResult): Note[];
  /** Its events in the timeline of some messages. */
  periods?(result: TestResult, messages: readonly TracedMessage[]): Period[];
  /** Its source lines, by importance. */
  places?(run: StackedRun): SourceMark[];
  /** The limits of those lines, given the places of all rules and of the timeline. */
  caveats?(run: StackedRun, places: readonly SourceMark[]): Note[];
  /** Whether it explains the failure's lines, so that no repeat is needed. */
  hasLines?(run: Case, symptoms: Symptoms): boolean;
  /** Whether it makes the failure depend on the order of threads. */
  isRace?(run: Case, blame: Blame): boolean;
}

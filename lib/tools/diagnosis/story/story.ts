/** All that the outputs show about a run, as plain data. It survives a round trip through JSON. */
import type { Note, Statement } from "../words/note.ts";
import type { Summary } from "../analysis/summary.ts";
import type { Label } from "../../../testing/explain/pointers.ts";
import type { Place } from "../../languages/shared/place.ts";
import type { PlaceKind } from "../words/claim_kind.ts";
import type { NodeCommand, StaleBuild } from "../../languages/runtime.ts";
import type { ProblemWords } from "../words/problem_words.ts";
import type { Block } from "../analysis/source_lines.ts";

export interface Story {
  /** Whether the run is one of a search. */
  isSearch: boolean;
  headline: Headline;
  /** The statements that are printed with the headline: the hints and limits of a valid test, or the lines of a search. */
  opening: readonly Statement[];
  /** Whether the terminal adds only source lines to the opening. */
  isComplete: boolean;
  /** The run that the notes, the events and the places describe. */
  run: "first" | "repeat";
  /** The sentences that say so, if that is the repeat. */
  aboutRepeat: readonly string[];
  problems: ProblemWords;
  notes: readonly Note[];
  /** The numbers of nodes, requests and faults in the first run. */
  size: string;
  /** In a search: the words before that size, above the timeline. */
  title: string | undefined;
  /** The events of the timeline. */
  arrows: readonly Arrow[];
  periods: readonly Period[];
  asides: readonly Aside[];
  /** The operations that a report draws on a time axis. */
  drawnOperations: readonly number[];
  /** The source lines, by importance, and their limits. */
  places: readonly SourceMark[];
  caveats: readonly Note[];
  /** The functions to quote, by importance. */
  functions: readonly Block[];
  hasLookedForLines: boolean;
  /** The facts about the run as a whole. */
  remarks: readonly Note[];
  /** The lines that only `--verbose` adds. */
  extras: readonly string[];
  /** The kinds of bugs that a valid run can't rule out. */
  unchecked: readonly string[];
  /** The figures of the previous test of the same challenge. */
  last: { limits: Summary["limits"]; traffic: Summary["traffic"] } | undefined;
  program: RunProgram;
}

/** The verdict and the first problem, in the form of each output. */
export interface Headline {
  /** The terminal's first line, without a full stop. */
  line: string;
  /** The row of a table. */
  row: string;
  /** The report's heading, and the verdict before it unless the heading has that. */
  heading: string;
  word: string | undefined;
  /** The parts of `line` that the heading lacks: the error of a crash, or the problem beside a stuck node. */
  error: string | undefined;
  rest: string | undefined;
}

/** A marked message. */
export interface Arrow {
  /** Its number in `messages.jsonl`, and that of its reply. */
  m: number;
  reply: number | undefined;
  /** The times at which it was sent, and first arrived. */
  atMs: number;
  arrivedMs: number | undefined;
  src: string;
  dest: string;
  type: string;
  /** The fields that matter, and the start of the whole body. */
  fields: string;
  body: string;
  /** The meaning of a store's error. */
  meaning: string | undefined;
  /** It is empty if the network has delivered the message once. */
  fate: string;
  isReply: boolean;
  isLost: boolean;
  isFromService: boolean;
  /** The operation to which it belongs, and whether that is a final one. */
  operation: number | undefined;
  isFinal: boolean;
  /** Whether it is the request that has failed, its reply, or the call for which it has waited. Stories of earlier versions lack it. */
  isEssential?: boolean;
  labels: readonly Label[];
  isBlamed: boolean;
  /** The calls that sent it, innermost first. */
  senders: readonly SourceMark[];
}

/** A fault, a wait, or an error. */
export interface Period {
  kind: "fault" | "wait" | "error";
  fromMs: number;
  text: string;
  /** It is missing if the period never ended, or is only a moment. */
  end?: { atMs: number; text: string } | undefined;
  isMoment?: true;
  /** The node that it affects. */
  node?: string | undefined;
  /** By receiver: the senders whose messages a partition drops. */
  drops?: Readonly<Record<string, readonly string[]>>;
}

/** A log line, or an operation whose messages were not kept. */
export interface Aside {
  atMs: number;
  /** The number of messages sent before it, if that is known. */
  sent?: number | undefined;
  text: string;
}

/** A marked source line, or a block of lines. */
export interface SourceMark extends Place {
  kind: PlaceKind;
  lastLine?: number;
  /** Whether the lines after it matter more, as those that hold a lock do. */
  looksAhead?: boolean | undefined;
  tone: "blamed" | "related" | "unused";
  /** The event at that line, such as "Sent here". */
  label: string;
  text?: string | undefined;
  /** The terminal's remark, if the label says too little. */
  brief?: string | undefined;
  /** Whether the timeline already says what it did. */
  isInTimeline?: boolean | undefined;

  /** The reason why its file must not be quoted, if the run knows one. */
  lack?: "foreign" | "changed" | undefined;
}

/** The facts that decide which source files may be quoted. */
export interface RunProgram {
  bin: string;
  /** The value of `--bin`, and its arguments. */
  named?: NodeCommand | undefined;
  staleBuild?: StaleBuild | undefined;
  /** The time at which the command started, before any build, in ms since 1970. */
  startedMs: number;
}

/**
 * Defines the story of a run: everything that the terminal and the report show
 * about it. A story is plain data, and survives a round trip through JSON.
 *
 * A search runs a program with many seeds. A repeat is a second run of a failed
 * test, in which Gyre looks for source lines.
 */
import type { Label } from "../../../testing/causes/pointers.ts";
import type { NodeCommand, StaleBuild } from "../../languages/runtime.ts";
import type { Place } from "../../languages/shared/place.ts";
import type { Block, Margin } from "../analysis/source_lines.ts";
import type { Summary } from "../analysis/summary.ts";
import type { PlaceKind } from "../words/claim_kind.ts";
import type { Note, Statement } from "../words/note.ts";
import type { ProblemWords } from "../words/problem_words.ts";

/** The content of a verdict, which the terminal, a table and the report lay out. */
export interface Story {
  /** Whether the run is part of a search. */
  isSearch: boolean;
  headline: Headline;
  /** The statements that are printed with the headline: the hints and limits of a valid test, or the lines of a search. */
  opening: readonly Statement[];
  /**
   * Whether the opening is the terminal's whole verdict, apart from source
   * lines.
   */
  isComplete: boolean;
  /** The run that the notes, the events and the places describe. */
  run: "first" | "repeat";
  /** The sentences that introduce the repeat, if the story describes it. */
  aboutRepeat: readonly string[];
  problems: ProblemWords;
  notes: readonly Note[];
  /** The numbers of nodes, requests and faults in the first run. */
  size: string;
  /** The heading of a search's timeline, which precedes `size`. */
  title: string | undefined;
  /** The events of the timeline. */
  arrows: readonly Arrow[];
  periods: readonly Period[];
  asides: readonly Aside[];
  /** The operations that a report draws on a time axis. */
  drawnOperations: readonly number[];
  /** The source lines, by importance. */
  places: readonly SourceMark[];
  /** The notes on what the source lines can't show. */
  caveats: readonly Note[];
  /** The functions to quote, by importance. */
  functions: readonly Block[];
  /** How often the quoted lines ran, in the run that the story describes. */
  margin?: Margin | undefined;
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
  /** The report's heading. */
  heading: string;
  /** The verdict before the heading, unless the heading states it. */
  word: string | undefined;
  /** The error of a crash, which is too long for the heading. */
  error: string | undefined;
  /** The problem, if the heading names a stuck node instead. */
  rest: string | undefined;
}

/** A message in the timeline of a failure. */
export interface Arrow {
  /** The message's number in `messages.jsonl`. */
  m: number;
  /** The number of the message's reply. */
  reply: number | undefined;
  /** The time at which the message was sent. */
  atMs: number;
  /** The time at which the message first arrived. */
  arrivedMs: number | undefined;
  src: string;
  dest: string;
  type: string;
  /** The fields that matter, in short form. */
  fields: string;
  /** The start of the whole body, as JSON. */
  body: string;
  /** The meaning of a store's error. */
  meaning: string | undefined;
  /** The network's effect, such as "lost (partition)". It is empty if the message arrived once. */
  fate: string;
  isReply: boolean;
  isLost: boolean;
  isFromService: boolean;
  /** The index of the operation to which the message belongs. */
  operation: number | undefined;
  /** Whether the message is the request or the reply of a final operation. */
  isFinal: boolean;
  /** Set if the operation is a probe, which tests for progress after the faults. */
  isProbe?: boolean | undefined;
  /**
   * Whether its receiver may have been handling the message when it crashed. A
   * timeline then shows the arrival. Earlier versions did not store this field.
   */
  precedesCrash?: boolean;
  labels: readonly Label[];
  /** Whether a label points out something wrong with the message. */
  isBlamed: boolean;
  /** The calls that sent the message, innermost first. */
  senders: readonly SourceMark[];
}

/** A fault, a wait, an error, or a change of leader. */
export interface Period {
  kind: "fault" | "wait" | "error" | "leader";
  fromMs: number;
  text: string;
  /** The period's end. It is missing if the period never ended, or is only a moment. */
  end?: { atMs: number; text: string } | undefined;
  isMoment?: true;
  /** The affected node. A fault of the network has none. */
  node?: string | undefined;
  /** By receiver: the senders whose messages a partition drops. */
  drops?: Readonly<Record<string, readonly string[]>>;
}

/** A log line, or an operation whose messages were not kept. */
export interface Aside {
  atMs: number;
  /** The number of messages sent before this event, if that is known. */
  sent?: number | undefined;
  text: string;
}

/** A marked source line, or a block of lines. */
export interface SourceMark extends Place {
  kind: PlaceKind;
  lastLine?: number;
  tone: "blamed" | "related" | "unused";
  /** The event at that line, such as "Sent here". */
  label: string;
  text?: string | undefined;
  /** The terminal's remark, if the label says too little. */
  brief?: string | undefined;
  /** Whether the timeline already says what this line did. */
  isInTimeline?: boolean | undefined;

  /**
   * The reason why the file must not be quoted: it is not the user's own, or it
   * has changed since the build.
   */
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

/**
 * Indexes the messages of a trace, and their "fates": whether each is in
 * flight, has arrived or was lost.
 */
import { parseJson, stringifyJson } from "../../lib/util/json.ts";
import { looksLikeReply } from "../../lib/testing/diagram/message_colours.ts";
import type { HistoryEntry } from "../../lib/testing/sim/mod.ts";
import type { Lost } from "../frame.ts";
import { describeEnds, describeFate } from "../message_words.ts";
import { formatMs } from "../page/format_ms.ts";
import type { Fate, MessageDetails, MessageRow } from "../panels.ts";
import { classifyError } from "./error_of.ts";
import { parseFilter, type Searchable } from "./message_filter.ts";
import { truncate } from "./text.ts";
import { type SendEvent, withPreVote } from "./trace_event.ts";

/** The maximum length of a body in the table. */
const MAX_BODY_LENGTH = 160;
/** The maximum number of lost messages in a frame. */
const MAX_LOST = 40;
const IN_FLIGHT: Fate = "on its way";
/** The fractions of its way that a lost message is shown to have covered. */
const HALF_WAY = 0.5;
const WHOLE_WAY = 1;

/** The arrival or loss of a message, or of one of its copies. */
export interface Ending {
  /** The index of the trace line that records this event. */
  line: number;
  atMs: number;
  fate: Fate;
  /** A remark on the fate, such as "partition" for a loss. */
  why: string | undefined;
}

/** A message that was sent. Its body is parsed only when it is needed. */
interface Sent {
  /** The message's number. */
  m: number;
  /** The index of the trace line that records this event. */
  line: number;
  /** The text of that trace line. */
  json: string;
  endings: Ending[];
  /** The result of `wordsOf`, once a filter has needed it. */
  words?: Words;
}

/** The words of a message that never change, in lower case. */
interface Words {
  time: string;
  /** The sender, the receiver and the type, as the table shows them. */
  heading: string;
  json: string;
}

/** The fields of a client's operation that identify its reply. */
type Operation = Pick<HistoryEntry, "process" | "node" | "completedAt">;

/** The messages that match a filter. */
export interface MessageList {
  /** The matching messages that fit into the table, newest first. */
  rows: MessageRow[];
  /** The number of matching messages. */
  found: number;
  /** The number of messages, whether they match or not. */
  all: number;
}

/** The options of a search in a recording. */
export interface ListOptions {
  /** If not all matches fit, those around this line of the trace are listed, and not the latest. */
  nearLine?: number;
  /** Further words that the table shows for some messages, by their numbers. */
  labels?: ReadonlyMap<number, string> | undefined;
}

/** Finds messages. A query with a `lineCount` only sees that many lines of the trace. */
export class MessageIndex {
  /** The messages by their numbers. */
  readonly #sent: Sent[] = [];
  /** The losses, in the order of the trace. */
  readonly #losses: { sent: Sent; ending: Ending }[] = [];

  /** Adds message number `m`, with the index and text of the trace line that sends it. */
  addSent(m: number, line: number, json: string): void {
    this.#sent[m] = { m, line, json, endings: [] };
  }

  /** Adds the arrival or loss of message number `m`. */
  addEnding(m: number, ending: Ending): void {
    const sent = this.#sent[m];
    if (sent === undefined) return;
    sent.endings.push(ending);
    if (ending.fate === "lost") this.#losses.push({ sent, ending });
  }

  /** Whether any message was lost. */
  hasLosses(lineCount: number): boolean {
    const [first] = this.#losses;
    return first !== undefined && first.ending.line < lineCount;
  }

  /** Lists the messages that match all words of a filter, in their row or in their body. */
  list(
    lineCount: number,
    filter: string,
    maxRows: number,
    { nearLine = lineCount, labels }: ListOptions = {},
  ): MessageList {
    const matches = parseFilter(filter);
    const past = this.#sent.filter(({ line }) => line < lineCount);
    const matching = matches === undefined
      ? past
      : past.filter((sent) =>
        matches(toSearchable(sent, lineCount, labels?.get(sent.m)))
      );
    const rows = takeAround(matching, nearLine, maxRows).reverse()
      .map((sent) => toRow(sent, lineCount, MAX_BODY_LENGTH));
    return { rows, found: matching.length, all: past.length };
  }

  /** Returns a message with its whole body. */
  get(lineCount: number, m: number): MessageDetails | undefined {
    const sent = this.#sent[m];
    if (sent === undefined || sent.line >= lineCount) return undefined;
    const endedMs = lastEnding(sent, lineCount)?.atMs;
    return { ...toRow(sent, lineCount, Infinity), endedMs };
  }

  /** Returns the number of an operation's reply; `undefined` if there was none. */
  findReply({ process, node, completedAt }: Operation): number | undefined {
    // A process such as "c1.0" belongs to the client "c1".
    const [client] = process.split(".");
    return this.#sent.find((sent) => {
      if (!sent.endings.some(({ atMs }) => atMs === completedAt)) return false;
      const { src, dest } = parse(sent);
      return src === node && dest === client;
    })?.m;
  }

  /**
   * Returns the latest losses, newest first, in the trace lines from `from` up to
   * `to`. Earlier lines count too if their loss happened at `nowMs`.
   */
  listLost(from: number, to: number, nowMs: number): Lost[] {
    const lost: Lost[] = [];
    for (const { sent, ending } of backwards(this.#losses)) {
      const { line, atMs } = ending;
      if (line >= to) continue;
      const isOld = line < from && atMs < nowMs;
      if (isOld || lost.length === MAX_LOST) break;
      lost.push(toLost(sent, ending));
    }
    return lost;
  }

  /**
   * Returns the indexes of all trace lines about certain messages: those that
   * have not ended before line `from`, and those that are sent in a line of
   * `alsoSentIn`.
   */
  listLines(
    from: number,
    lineCount: number,
    alsoSentIn: ReadonlySet<number>,
  ): number[] {
    return this.#sent
      .filter((sent) => {
        const endLine = lastEnding(sent, lineCount)?.line ?? Infinity;
        return endLine >= from || alsoSentIn.has(sent.line);
      })
      .flatMap((sent) => [sent.line, ...sent.endings.map(({ line }) => line)]);
  }
}

/** Yields the items of an array from last to first, without copying the array. */
function* backwards<T extends object>(items: readonly T[]): Generator<T> {
  for (let i = items.length - 1; i >= 0; i--) {
    const item = items[i];
    if (item !== undefined) yield item;
  }
}

function parse({ json }: Sent): SendEvent {
  return parseJson(json);
}

function toLost(sent: Sent, { atMs, why }: Ending): Lost {
  const { t: sentMs, m, src, dest } = parse(sent);
  const isDropped = why === "dropped";
  const isLostAtOnce = sentMs === atMs;
  const isLostInNetwork = isLostAtOnce || isDropped || why === "partition";
  // Any other lost message has reached a receiver that was down.
  const part = isLostInNetwork ? HALF_WAY : WHOLE_WAY;
  return { m, src, dest, atMs, part, isDropped };
}

function toRow(sent: Sent, lineCount: number, maxLength: number): MessageRow {
  const { t: atMs, m, src, dest, body } = parse(sent);
  const ending = lastEnding(sent, lineCount);
  return {
    m,
    atMs,
    src,
    dest,
    type: shownTypeOf(body),
    isReply: looksLikeReply(body),
    error: classifyError(body),
    fate: ending?.fate ?? IN_FLIGHT,
    why: ending?.why,
    body: truncate(stringifyJson(body), maxLength),
  };
}

/**
 * Returns the type to show for a message. Raft's pre-votes are sent as
 * "requestVote" and "requestVoteReply", but shown as "preVote" and "preVoteReply".
 */
function shownTypeOf(body: SendEvent["body"]): string {
  const isPreVote = body["preVote"] === true;
  return isPreVote ? body.type.replace("requestVote", "preVote") : body.type;
}

/** Returns the last ending of a message. If it has arrived more than once, `why` says how often. */
function lastEnding({ endings }: Sent, lineCount: number): Ending | undefined {
  const last = endings.findLast(({ line }) => line < lineCount);
  if (last === undefined || endings.length === 1) return last;
  const arrivals = endings
    .filter(({ line, fate }) => line < lineCount && fate === "arrived")
    .length;
  if (arrivals <= 1) return last;
  return { ...last, why: arrivals === 2 ? "twice" : `${arrivals} times` };
}

/** Returns up to `count` messages: half of them before a line and half after it, if there are enough. */
function takeAround(
  messages: readonly Sent[],
  line: number,
  count: number,
): Sent[] {
  const before = messages.findLastIndex((sent) => sent.line < line) + 1;
  const wantedEnd = Math.max(count, before + Math.floor(count / 2));
  return messages.slice(0, wantedEnd).slice(-count);
}

function toSearchable(sent: Sent, lineCount: number, label = ""): Searchable {
  const { time, heading, json } = sent.words ??= wordsOf(sent);
  const { fate = IN_FLIGHT, why } = lastEnding(sent, lineCount) ?? {};
  const state = `${describeFate({ fate, why })} ${label}`.toLowerCase();
  return { time, texts: [heading, json, state] };
}

function wordsOf(sent: Sent): Words {
  const event = parse(sent);
  // A search for "preVote" must not find real votes.
  const json = withPreVote(sent.json).replace('"preVote":false', "");
  return {
    time: formatMs(event.t),
    heading: `${describeEnds(event)} ${shownTypeOf(event.body)}`.toLowerCase(),
    // The time and the number precede "src" in a trace line.
    json: json.slice(json.indexOf('"src"')).toLowerCase(),
  };
}

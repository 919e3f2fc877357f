/** Prints a replay, and compares the node's replies to clients with the stored ones. */
import { isClient } from "../explain/traffic.ts";
import { shown } from "../report/cause_words.ts";
import {
  contentText,
  type Envelope,
  gotText,
  logText,
  plainText,
  preciseSeconds,
  repeatsMessage,
  sentText,
} from "../report/event_words.ts";
import { MAX_LINE } from "../report/hints.ts";
import { coloured } from "../report/terminal.ts";
import type { TracedBody } from "../sim/trace/event.ts";
import { canonical } from "../util/canonical.ts";
import { plural } from "../util/plural.ts";
import { OperationLabels, timedLine } from "./listing.ts";
import {
  type Input,
  type NodeScript,
  roleOf,
  type TimedMessage,
} from "./node_script.ts";
import { contentOf } from "./pairing.ts";
import type { ReplayEnd, ReplayListener } from "./replay.ts";

/** Inputs have their time in the stored run. The node's own lines have none. */
const NO_TIME = " ".repeat(11);

export class ReplayView implements ReplayListener {
  readonly #node: string;
  readonly #print: (line: string) => void;
  readonly #labels = new OperationLabels();
  /** By role: the first stored message that the node must send again. */
  readonly #stored = new Map<string, TimedMessage>();
  /** By the role of their replies: the clients' requests that have none yet. */
  readonly unanswered: Map<string, TimedMessage> = new Map();
  readonly #counts = { replies: 0, different: 0, misprinted: 0 };
  #firstReplaced: TimedMessage | undefined;
  #lastInput: TimedMessage | undefined;
  #firstDifferent: TimedMessage | undefined;

  constructor({ node, awaited }: NodeScript, print: (line: string) => void) {
    this.#node = node;
    this.#print = print;
    for (const message of awaited.toReversed()) {
      this.#stored.set(roleOf(message), message);
    }
  }

  gave({ message, atMs }: Input): void {
    const { src, dest, body: { type, msg_id: in_reply_to = 0 } } = message;
    const reply = { src: dest, dest: src, body: { type, in_reply_to } };
    if (isClient(src)) this.unanswered.set(roleOf(reply), message);
    this.#lastInput = message;
    this.#print(timedLine(atMs, this.#labels.of(message) + gotText(message)));
  }

  sent(message: Envelope): void {
    this.#own(this.#labels.of(message) + sentText(message));
    const role = roleOf(message);
    const request = this.unanswered.get(role);
    if (!this.unanswered.delete(role)) return;
    this.#counts.replies++;
    const stored = this.#stored.get(role)?.body;
    if (stored && contentOf(stored) === contentOf(message.body)) return;
    this.#counts.different++;
    this.#firstDifferent ??= request;
    const text = stored
      ? `the stored reply is ${contentText(stored)}${
        setChanges(stored, message.body)
      }`
      : "the stored run has no reply";
    this.#print(NO_TIME + coloured(plainText(`DIFFERS: ${text}`), "invalid"));
  }

  misprinted(line: string, problem: string): void {
    this.#counts.misprinted++;
    this.#own(`${this.#node} printed ${line.slice(0, MAX_LINE)}`);
    this.#own(`That is ${problem}.`);
  }

  logged(line: string): void {
    if (repeatsMessage(line)) return;
    this.#own(`${this.#node} logged: ${logText(line)}`);
  }

  replaced(stored: TimedMessage): void {
    this.#firstReplaced ??= stored;
    this.#own(`That takes the place of ${describe(stored)}.`);
  }

  late(stored: TimedMessage, surplus: Envelope | undefined): void {
    const reason = surplus
      ? `${sentText(surplus)}, and the stored run has no reply to that here`
      : `${this.#node} is at a breakpoint, is slow, or has left the stored run`;
    this.#print(plainText(`Waiting for ${describe(stored)}.`));
    this.#print(plainText(`This time, ${reason}. Ctrl-C ends the replay.`));
  }

  /** Prints the result. Returns whether the node did the same as in the stored run. */
  conclude({ missing, exit, surplus, isCancelled }: ReplayEnd): boolean {
    const node = this.#node;
    const { replies, different, misprinted } = this.#counts;
    const how = exit?.signal
      ? `got ${exit.signal}`
      : `exited with code ${exit?.code}`;
    const last = this.#lastInput ? ` after message ${this.#lastInput.m}` : "";
    const silent = [...this.unanswered].filter(([role]) =>
      !this.#stored.has(role)
    );
    const isSame = !exit && !missing && different + misprinted === 0 &&
      !isCancelled;
    const hasLeft = different > 0 ||
      missing && !exit && (!isCancelled || surplus);
    const first = this.#firstDifferent
      ? ` The first of these is for ${nameOf(this.#firstDifferent)}.`
      : "";
    const lines = [
      exit && `${node} ${how}${last}.`,
      missing &&
      `${node} has left the stored run at ${
        describe(missing)
      }. This time, it did not.`,
      !isSame && surplus &&
      `${
        sentText(surplus)
      }, and got no reply: a replay has only those of the stored run.`,
      this.#firstReplaced &&
      `From message ${this.#firstReplaced.m} on, ${node} got stored replies to requests that had another content.`,
      silent.length > 0 &&
      `As in the stored run, there was no reply to ${
        plural(silent.length, "request")
      }. The first is ${nameOf(silent[0]![1])}.`,
      `Replies to clients: ${
        replies - different
      } as in the stored run, ${different} different.${first}`,
      isSame && !this.#firstReplaced &&
      "The replay has repeated the run, with any wrong replies.",
      hasLeft && !surplus &&
      "Differences come from changes to the program, or from its clock, threads and random numbers.",
      (hasLeft || this.#firstReplaced) && "Only a new run can check a fix.",
      isCancelled && "The replay was interrupted.",
    ];
    for (const line of lines) if (line) this.#print(plainText(line));
    return isSame;
  }

  #own(text: string): void {
    this.#print(NO_TIME + plainText(text));
  }
}

function nameOf({ op, body }: TimedMessage): string {
  return op === undefined ? body.type : `operation ${op}`;
}

function describe(stored: TimedMessage): string {
  return `message ${stored.m}: at ${preciseSeconds(stored.t)}, ${
    sentText(stored)
  }`;
}

/** Names the elements in which two reads of a set differ. Long sets are cut off in their lines. */
function setChanges(stored: TracedBody, now: TracedBody): string {
  const [before, after] = [stored, now].map((body) =>
    body.type === "read_ok"
      ? Object.values(body).find(Array.isArray)
      : undefined
  );
  if (!before || !after) return "";
  const only = (some: unknown[], others: unknown[]) => {
    const known = new Set(others.map(canonical));
    return shown(some.filter((value) => !known.has(canonical(value))));
  };
  return `; only then: ${only(before, after)}, only now: ${
    only(after, before)
  }`;
}

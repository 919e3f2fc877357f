/** Decides whether a replay has shown the failure of its stored run again. */
import { contains } from "../explain/relevance.ts";
import { isClient } from "../explain/traffic.ts";
import type { Symptom } from "../report/analysis/blame.ts";
import type { Envelope } from "../report/text/event_words.ts";
import { LogErrors } from "../runner/log_errors.ts";
import type { TracedBody } from "../sim/trace/event.ts";
import {
  type NodeScript,
  replyRoleOf,
  roleOf,
  type TimedMessage,
} from "./node_script.ts";
import { identityOf } from "./pairing.ts";

/** A node is watched for this long before a missing message counts, in ms. It is longer than the usual timeouts. */
export const WATCH_MS = 6000;

/** The facts of a replay that its messages don't show. */
export interface ReplayCourse {
  hasExited: boolean;
  /** Whether the node has got all its input, and has then run for {@linkcode WATCH_MS}. */
  wasWatched: boolean;
  /** Whether it has got stored replies to requests that had another content. */
  wasMisled: boolean;
}

/** Returns the symptom that a replay of this node can show. */
function symptomOf({ node, blame }: NodeScript): Symptom | undefined {
  return blame?.node === node ? blame.symptom : undefined;
}

/** Whether the symptom is a missing message, or a crash that a timer may cause. */
export function needsWatch(script: NodeScript): boolean {
  const kind = symptomOf(script)?.kind;
  return kind === "silence" || kind === "withheld" || kind === "crash";
}

/** Whether a message repeats a marked one. A ticker may batch its values differently each time, so then only the lost value counts. */
export function isRepeatOf(
  script: NodeScript,
  stored: TimedMessage,
  message: Envelope,
): boolean {
  return carriesLostValue(script, stored)
    ? roleOf(stored) === roleOf(message) && carriesLostValue(script, message)
    : identityOf(stored) === identityOf(message);
}

/** Whether a message with another content may take the place of a stored one. */
export function mayReplace(
  script: NodeScript,
  stored: TimedMessage,
  body: TracedBody,
): boolean {
  const isOfCause = script.marked.has(stored) &&
    carriesLostValue(script, stored);
  return !isOfCause || carriesLostValue(script, { ...stored, body });
}

function carriesLostValue(
  script: NodeScript,
  { dest, body }: Envelope,
): boolean {
  const symptom = symptomOf(script);
  return symptom?.kind === "withheld" && !isClient(dest) &&
    contains(body, symptom.value);
}

/** Follows the output of a replayed node. */
export class Recurrence {
  readonly errors: LogErrors = new LogErrors();
  readonly #script: NodeScript;
  readonly #sent: Envelope[] = [];
  #hasMisprinted = false;

  constructor(script: NodeScript) {
    this.#script = script;
  }

  /** Takes a line of stdout, and its message if it is one. */
  printed(line: string, message?: Envelope): void {
    if (message) this.#sent.push(message);
    const symptom = symptomOf(this.#script);
    if (symptom?.kind !== "misprint") return;
    // The run has only the start of a long line. In a message, a number may be the mistake.
    this.#hasMisprinted ||= message
      ? line === symptom.text
      : withoutNumbers(line).startsWith(withoutNumbers(symptom.text));
  }

  /** Returns `undefined` if the replay can't tell. */
  hasRecurred(
    { hasExited, wasWatched, wasMisled }: ReplayCourse,
  ): boolean | undefined {
    const symptom = symptomOf(this.#script);
    switch (symptom?.kind) {
      case "crash":
        return hasExited &&
          withoutNumbers(this.errors.ofCrash() ?? "") ===
            withoutNumbers(symptom.text);
      case "misprint":
        return this.#hasMisprinted;
      case "messages":
        return wasMisled ? undefined : this.#repeatsMarked();
      case "silence":
        return wasWatched && !this.#hasNewType()
          ? this.#leavesUnanswered()
          : undefined;
      case "withheld": {
        const count = (messages: readonly Envelope[]) =>
          messages.filter(({ dest, body }) =>
            dest === symptom.dest && contains(body, symptom.value)
          ).length;
        if (count(this.#sent) > count(this.#script.outputs)) return false;
        return wasWatched && !this.#hasNewType() || undefined;
      }
    }
  }

  #repeatsMarked(): boolean | undefined {
    const { marked, outputs } = this.#script;
    const wanted = outputs.filter((one) => marked.has(one));
    if (wanted.length === 0) return undefined;
    const sent = new Set(this.#sent.map(identityOf));
    return wanted.every((one) => sent.has(identityOf(one)));
  }

  #leavesUnanswered(): boolean | undefined {
    const { marked, outputs } = this.#script;
    const unanswered = (
      requests: TimedMessage[],
      sent: readonly Envelope[],
    ) => {
      const roles = new Set(sent.map(roleOf));
      return requests.filter((one) => !roles.has(replyRoleOf(one)));
    };
    const then = unanswered(
      [...marked].filter(({ src }) => isClient(src)),
      outputs,
    );
    if (then.length === 0) return undefined;
    return unanswered(then, this.#sent).length === then.length;
  }

  /** A new type of message may be a fix that needs replies, which a replay doesn't have. */
  #hasNewType(): boolean {
    const known = new Set(this.#script.outputs.map(({ body }) => body.type));
    return this.#sent.some(({ dest, body }) =>
      !isClient(dest) && !known.has(body.type)
    );
  }
}

/** Addresses, times and line numbers differ between runs. */
function withoutNumbers(text: string): string {
  return text.replace(/0x[\da-f]+|\d+/g, "0");
}

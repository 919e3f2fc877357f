/** Decides whether a replay has reproduced the failure of the stored run. */
import type { ReplayCheck } from "../../testing/explain/pointers.ts";
import type { AddressedBody } from "../../testing/explain/messages/linker.ts";
import { isClient } from "../../testing/explain/messages/message.ts";
import { contains } from "../../testing/explain/messages/relevance.ts";
import { LogErrors } from "../runner/log_errors.ts";
import type { TracedBody } from "../../testing/trace/event.ts";
import {
  type NodeScript,
  replyRoleOf,
  roleOf,
  type TimedMessage,
} from "./node_script.ts";
import { identityOf } from "./pairing.ts";
import { withoutNumbers, WrongLine } from "./wrong_line.ts";

/**
 * How long to watch a node before concluding that it won't send a message, in
 * ms. This is longer than the timeouts that nodes commonly use.
 */
export const WATCH_MS = 6000;

/** Facts about a replay that can't be derived from the node's output. */
export interface ReplayCourse {
  hasExited: boolean;
  /** Whether the node has got all its input, and has then run for {@linkcode WATCH_MS}. */
  wasWatched: boolean;
  /**
   * Whether the node was given a stored reply although its request differed
   * from the stored request.
   */
  wasMisled: boolean;
}

/** Returns the symptom that a replay of this node can show. */
function symptomOf({ node, blame }: NodeScript): ReplayCheck | undefined {
  return blame?.node === node ? blame.symptom : undefined;
}

/**
 * Whether the node must keep running after its last input to show the symptom.
 * That applies to a missing message, and to a crash or a wrong line, which a
 * timer may cause.
 */
export function needsWatch(script: NodeScript): boolean {
  const kind = symptomOf(script)?.kind;
  return kind !== undefined && kind !== "messages";
}

/**
 * Whether a message repeats a marked one. If the marked message carries the
 * lost value, its other contents are ignored, because a node may batch values
 * differently in each run.
 */
export function isRepeatOf(
  script: NodeScript,
  stored: TimedMessage,
  message: AddressedBody,
): boolean {
  return carriesLostValue(script, stored)
    ? roleOf(stored) === roleOf(message) && carriesLostValue(script, message)
    : identityOf(stored) === identityOf(message);
}

/**
 * Whether a message with different content may stand in for a stored one. If
 * the stored one is marked and carries the lost value, the new one must carry
 * it too.
 */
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
  { dest, body }: AddressedBody,
): boolean {
  const symptom = symptomOf(script);
  return symptom?.kind === "withheld" && !isClient(dest) &&
    contains(body, symptom.value);
}

/**
 * Watches the output of a replayed node for the symptom of the stored failure.
 */
export class Recurrence {
  readonly errors: LogErrors = new LogErrors();
  readonly #script: NodeScript;
  readonly #sent: AddressedBody[] = [];
  readonly misprint: WrongLine | undefined;

  constructor(script: NodeScript) {
    this.#script = script;
    const symptom = symptomOf(script);
    this.misprint = symptom?.kind === "misprint"
      ? new WrongLine(symptom.text, script)
      : undefined;
  }

  /**
   * Records a line of stdout. `message` is its parsed form, if it is a valid
   * message.
   */
  printed(line: string, message?: AddressedBody): void {
    if (message) this.#sent.push(message);
    this.misprint?.check(line);
  }

  /**
   * Whether the failure occurred again; `undefined` if the replay can't tell.
   */
  hasRecurred(
    { hasExited, wasWatched, wasMisled }: ReplayCourse,
  ): boolean | undefined {
    const symptom = symptomOf(this.#script);
    switch (symptom?.kind) {
      case "crash":
        return hasExited &&
          withoutNumbers(this.errors.ofCrash()?.text ?? "") ===
            withoutNumbers(symptom.text);
      case "misprint":
        return this.misprint!.hasRecurred;
      case "messages":
        return wasMisled ? undefined : this.#repeatsMarked();
      case "silence":
        return wasWatched && !this.#hasNewType()
          ? this.#leavesUnanswered()
          : undefined;
      case "withheld": {
        const count = (messages: readonly AddressedBody[]) =>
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
      sent: readonly AddressedBody[],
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

  /**
   * Whether the node sent a type of message that it never sent in the stored
   * run. That may be part of a fix, which can't work here because the replay
   * has no replies for it.
   */
  #hasNewType(): boolean {
    const known = new Set(this.#script.outputs.map(({ body }) => body.type));
    return this.#sent.some(({ dest, body }) =>
      !isClient(dest) && !known.has(body.type)
    );
  }
}

/**
 * Decides whether a replay has reproduced the failure of the stored run.
 *
 * The run's diagnosis names a "symptom", which is the behaviour of the blamed
 * node to look for, and "marks" the messages that are part of the failure. If
 * the symptom is that the node withheld a value from a peer, that value is
 * called the "lost value".
 */
import type { AddressedBody } from "../../testing/causes/messages/linker.ts";
import { isClient } from "../../testing/causes/messages/message.ts";
import { contains } from "../../testing/causes/messages/relevance.ts";
import type { ReplayCheck } from "../../testing/causes/pointers.ts";
import type { TracedBody } from "../../testing/trace/event.ts";
import { LogErrors } from "../runner/log_errors.ts";
import {
  type NodeScript,
  replyRoleOf,
  roleOf,
  type TimedMessage,
} from "./node_script.ts";
import { identityOf } from "./pairing.ts";
import { withoutNumbers, WrongLine } from "./wrong_line.ts";

/**
 * The time to watch a node before concluding that it won't send a message, in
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
  const needsLostValue = script.marked.has(stored) &&
    carriesLostValue(script, stored);
  return !needsLostValue || carriesLostValue(script, { ...stored, body });
}

/** Whether a message to a peer or a service contains the lost value. */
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
  /** The errors in the node's log. The caller adds the log's lines. */
  readonly errors: LogErrors = new LogErrors();
  /** The wrong line to look for, if that is the symptom. */
  readonly #wrongLine: WrongLine | undefined;
  readonly #script: NodeScript;
  readonly #sent: AddressedBody[] = [];

  constructor(script: NodeScript) {
    this.#script = script;
    const symptom = symptomOf(script);
    this.#wrongLine = symptom?.kind === "misprint"
      ? new WrongLine(symptom.text, script)
      : undefined;
  }

  /** Whether the symptom is a wrong line, and the node has printed it again. */
  get hasMisprinted(): boolean {
    return this.#wrongLine?.hasRecurred ?? false;
  }

  /**
   * Records a line of stdout. `message` is its parsed form, if it is a valid
   * message.
   */
  recordOutput(line: string, message?: AddressedBody): void {
    if (message) this.#sent.push(message);
    this.#wrongLine?.consume(line);
  }

  /**
   * Whether the failure occurred again; `undefined` if the replay can't tell.
   */
  hasRecurred(
    { hasExited, wasWatched, wasMisled }: ReplayCourse,
  ): boolean | undefined {
    const symptom = symptomOf(this.#script);
    if (symptom === undefined) return undefined;
    // A message that hasn't come by now counts as missing only if the node had
    // enough time, and has tried nothing new.
    const provesAbsence = wasWatched && !this.#hasSentNewType();
    switch (symptom.kind) {
      case "crash":
        return hasExited && this.#hasLogged(symptom.text);
      case "misprint":
        return this.hasMisprinted;
      case "messages":
        return wasMisled ? undefined : this.#repeatsMarked();
      case "silence":
        return provesAbsence ? this.#leavesUnanswered() : undefined;
      case "withheld":
        if (this.#sentMoreOften(symptom.value, symptom.dest)) return false;
        return provesAbsence ? true : undefined;
    }
  }

  /** Whether the node's log has the stored crash's error. Numbers, such as addresses, may differ. */
  #hasLogged(crashError: string): boolean {
    const logged = this.errors.crashReason()?.text ?? "";
    return withoutNumbers(logged) === withoutNumbers(crashError);
  }

  /** Whether the node has sent a value to `receiver` more often than in the stored run. */
  #sentMoreOften(value: unknown, receiver: string): boolean {
    const countIn = (messages: readonly AddressedBody[]) =>
      messages.filter(({ dest, body }) =>
        dest === receiver && contains(body, value)
      ).length;
    return countIn(this.#sent) > countIn(this.#script.outputs);
  }

  /** Whether the node has sent all its marked messages again; `undefined` if it has none. */
  #repeatsMarked(): boolean | undefined {
    const { marked, outputs } = this.#script;
    const wanted = outputs.filter((output) => marked.has(output));
    if (wanted.length === 0) return undefined;
    const sent = new Set(this.#sent.map(identityOf));
    return wanted.every((output) => sent.has(identityOf(output)));
  }

  /** Whether the marked requests without a stored reply still have none; `undefined` if there are no such requests. */
  #leavesUnanswered(): boolean | undefined {
    const { marked, outputs } = this.#script;
    const storedRoles = new Set(outputs.map(roleOf));
    const missingRoles = [...marked]
      .filter(({ src }) => isClient(src))
      .map(replyRoleOf)
      .filter((role) => !storedRoles.has(role));
    if (missingRoles.length === 0) return undefined;
    const sentRoles = new Set(this.#sent.map(roleOf));
    return !missingRoles.some((role) => sentRoles.has(role));
  }

  /**
   * Whether the node sent a type of message that it never sent in the stored
   * run. That may be part of a fix, which can't work here because the replay
   * has no replies for it.
   */
  #hasSentNewType(): boolean {
    const storedTypes = new Set(
      this.#script.outputs.map(({ body }) => body.type),
    );
    return this.#sent.some(({ dest, body }) =>
      !isClient(dest) && !storedTypes.has(body.type)
    );
  }
}

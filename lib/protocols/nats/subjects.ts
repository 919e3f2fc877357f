/**
 * NATS subjects have the form `<cluster>.<receiver>.<sender>`, so that the
 * server's permissions can restrict whom a user may send as.
 */
import { UsageError } from "../../util/command_line.ts";
import type { SendBody } from "../../core/node/handler.ts";
import { ErrorCode } from "../../util/errors.ts";

/** The reserved receiver id to which announcements are published. */
const PRESENCE_RECEIVER = "up";

/** Whether a name can be part of a subject, and is not reserved. */
export function isToken(name: string): boolean {
  return /^[\w-]+$/.test(name) && name !== PRESENCE_RECEIVER;
}

/**
 * Checks that a name can be part of a subject.
 *
 * @param label The option to mention in the error message.
 * @throws {UsageError} The name is empty, reserved, or contains invalid characters.
 */
export function checkToken(label: string, name: string): void {
  if (isToken(name)) return;
  throw new UsageError(
    `${label} must consist of letters, digits, - and _, and not be "${PRESENCE_RECEIVER}", got '${name}'`,
  );
}

/** Returns the error reply for a request to a node that is not running. */
export function notRunning(nodeId: string): SendBody {
  const code = ErrorCode.nodeNotFound;
  return { type: "error", code, text: `${nodeId} is not running` };
}

/** Builds and reads the subjects of one cluster. */
export class Subjects {
  readonly #cluster: string;

  /** @param cluster The cluster's name. */
  constructor(cluster: string) {
    this.#cluster = cluster;
  }

  /** The subject of a message. */
  message(dest: string, src: string): string {
    return `${this.#cluster}.${dest}.${src}`;
  }

  /**
   * The wildcard subject for all messages to `dest`, including notices that its
   * own requests were undeliverable.
   */
  to(dest: string): string {
    return `${this.#cluster}.${dest}.>`;
  }

  /**
   * The reply subject of a request, on which the server reports that nobody
   * received it. The notice goes back to `src`, so `src` is the receiver here.
   */
  undelivered(src: string, dest: string, msgId: number): string {
    return `${this.#cluster}.${src}.${dest}.${msgId}`;
  }

  /** The subject of a node's announcements. Pass "*" to match all nodes. */
  presence(nodeId: string): string {
    return `${this.#cluster}.${PRESENCE_RECEIVER}.${nodeId}`;
  }

  /**
   * Extracts the sender from a subject. `msgId` is set only for the notice of an
   * undelivered request, whose `src` is the request's destination.
   *
   * @throws {TypeError} The subject names no sender.
   */
  parse(subject: string): { src: string; msgId: number | undefined } {
    const [_cluster, _receiver, src, msgId] = subject.split(".");
    if (src === undefined) {
      throw new TypeError(`The subject '${subject}' names no sender`);
    }
    return { src, msgId: msgId === undefined ? undefined : Number(msgId) };
  }
}

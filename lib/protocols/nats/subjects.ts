/** The subjects of a cluster: `<cluster>.<receiver>.<sender>`. Permissions of the server can thus limit what a node sends. */
import { UsageError } from "../../util/command_line.ts";
import type { SendBody } from "../../core/node/handler.ts";
import { ErrorCode } from "../../util/errors.ts";

/** The receiver of announcements of running nodes. No node may have this id. */
const PRESENCE = "up";

/** Whether a name can be part of a subject. */
export function isToken(name: string): boolean {
  return /^[\w-]+$/.test(name) && name !== PRESENCE;
}

/**
 * Checks that a name can be part of a subject.
 *
 * @param label The option that has this name as its value, for the error.
 * @throws {UsageError} It can't.
 */
export function checkToken(label: string, name: string): void {
  if (isToken(name)) return;
  throw new UsageError(
    `${label} must consist of letters, digits, - and _, and not be "${PRESENCE}", got '${name}'`,
  );
}

/** The error in place of a reply if nobody received the request. */
export function notRunning(node: string): SendBody {
  const code = ErrorCode.nodeNotFound;
  return { type: "error", code, text: `${node} is not running` };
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

  /** All messages to a receiver, and the notices about its own messages that nobody received. */
  to(dest: string): string {
    return `${this.#cluster}.${dest}.>`;
  }

  /** The subject of the server's notice that nobody received a request. */
  undelivered(src: string, dest: string, msgId: number): string {
    return `${this.#cluster}.${src}.${dest}.${msgId}`;
  }

  /** The subject of a node's announcements; those of all nodes for "*". */
  presence(node: string): string {
    return `${this.#cluster}.${PRESENCE}.${node}`;
  }

  /** Returns the sender of a received subject, and the `msg_id` if it is a notice. */
  parse(subject: string): { src: string; msgId: number | undefined } {
    const [_cluster, _receiver, src, msgId] = subject.split(".");
    if (src === undefined) {
      throw new TypeError(`The subject '${subject}' names no sender`);
    }
    return { src, msgId: msgId === undefined ? undefined : Number(msgId) };
  }
}

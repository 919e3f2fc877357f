/**
 * Compares the replies that a replayed node sends to clients with those of the
 * stored run. A message's "role" is a key that is equal for corresponding
 * messages of the two runs.
 */
import type { AddressedBody } from "../../testing/causes/messages/linker.ts";
import type { TracedBody } from "../../testing/trace/event.ts";
import { parseLine } from "../runner/parse_line.ts";
import {
  type NodeScript,
  replyRoleOf,
  roleOf,
  type TimedMessage,
} from "./node_script.ts";
import { contentOf } from "./pairing.ts";
import type { OutputCounts } from "./replay_result.ts";

/** The result of comparing one reply. */
export type Comparison =
  | { kind: "same" }
  /** The stored run ignored the node by then, so it has no reply. */
  | { kind: "ignored" }
  | { kind: "different"; stored: TracedBody | undefined; isFirst: boolean };

/** Pairs the clients' requests with the node's replies, and counts the differences. */
export class ReplyComparison {
  /** The first stored message of each role. */
  readonly #storedByRole: ReadonlyMap<string, AddressedBody>;
  /** The clients' unanswered requests, by the role of the expected reply. */
  readonly #unanswered = new Map<string, TimedMessage>();
  readonly #counts = { replies: 0, different: 0, ignored: 0 };
  #firstDifferent: TimedMessage | undefined;

  constructor(script: NodeScript) {
    this.#storedByRole = indexByRole(script);
  }

  get counts(): Omit<OutputCounts, "misprinted"> {
    return { ...this.#counts };
  }

  /** The first request whose reply differs from the stored one. */
  get firstDifferent(): TimedMessage | undefined {
    return this.#firstDifferent;
  }

  /** Whether a client is still waiting for a reply. */
  get hasUnansweredRequest(): boolean {
    return this.#unanswered.size > 0;
  }

  /** Notes that the node has got a client's request. */
  addRequest(request: TimedMessage): void {
    this.#unanswered.set(replyRoleOf(request), request);
  }

  /** Returns the client's request that a message answers, if any, and stops waiting for its reply. */
  takeRequest(reply: AddressedBody): TimedMessage | undefined {
    const role = roleOf(reply);
    const request = this.#unanswered.get(role);
    this.#unanswered.delete(role);
    return request;
  }

  /**
   * Compares a reply with the stored one, and counts it.
   *
   * @param options.followsWrongLine Whether the node has already repeated the
   * line after which the stored run ignored its output.
   */
  compare(
    request: TimedMessage,
    reply: AddressedBody,
    { followsWrongLine }: { followsWrongLine: boolean },
  ): Comparison {
    const stored = this.#storedByRole.get(roleOf(reply))?.body;
    if (!stored && followsWrongLine) {
      this.#counts.ignored++;
      return { kind: "ignored" };
    }
    this.#counts.replies++;
    const isSame = stored && contentOf(stored) === contentOf(reply.body);
    if (isSame) return { kind: "same" };
    this.#counts.different++;
    const isFirst = this.#firstDifferent === undefined;
    if (isFirst) this.#firstDifferent = request;
    return { kind: "different", stored, isFirst };
  }

  /** Returns the clients' requests that have a reply in neither run. */
  listNeverAnswered(): TimedMessage[] {
    return [...this.#unanswered]
      .filter(([role]) => !this.#storedByRole.has(role))
      .map(([_role, request]) => request);
  }
}

/** Maps each role to the first message that the node had sent in it. */
function indexByRole(
  { awaited, rejected }: NodeScript,
): Map<string, AddressedBody> {
  const messages: AddressedBody[] = [...awaited];
  // The rejected line may be a valid reply that came after its client had
  // timed out. Compare with that reply too.
  const parsed = rejected === undefined ? undefined : parseLine(rejected);
  if (parsed && "message" in parsed) messages.push(parsed.message);
  // In reverse order, the first message of each role overwrites the others.
  return new Map(
    messages.reverse().map((message) => [roleOf(message), message]),
  );
}

/** Finds the code that handles a type of message. A part is a function, or one branch of a dispatcher. */
import {
  isClient,
  type TracedMessage,
  typeLabelOf,
} from "../../testing/causes/messages/message.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";
import { isNonEmpty } from "../../util/non_empty.ts";
import type { CodeIndex } from "./code_index.ts";
import {
  findLinesRunFor,
  isSetUpRequest,
  listOperationRequests,
} from "./counted_handlers.ts";
import { mentionsType } from "./dispatch.ts";
import { idOf, type Part, withoutDuplicates } from "./program_text.ts";

/** The handlers of one program. */
export class Handlers {
  readonly #code: CodeIndex;
  /** The requests that got a successful reply whose stack is known. */
  readonly #answered: readonly TracedMessage[];
  readonly #operations: readonly TracedMessage[];
  readonly #partsByType = new Map<string, Part[]>();

  constructor(code: CodeIndex) {
    const { run: { table }, stacks } = code;
    this.#code = code;
    this.#answered = table.messages.filter((request) =>
      !table.errorOf(request) && stacks.wholeStackOf(request.reply).length > 0
    );
    this.#operations = listOperationRequests(table);
  }

  /**
   * Finds the handlers of a request: the function that is registered for its
   * type, or else the code that ran for each such request. It also uses the stack
   * of a successful reply to a request of the same type. If nothing shows a
   * handler for a client's operation, a main loop has replied.
   */
  of(message: TracedMessage): Part[] {
    const { run: { table }, stacks, text, counts } = this.#code;
    const similar = this.#answered.find((request) =>
      kindOf(request) === kindOf(message)
    );
    // A library may answer `init` by itself, while `main` only waits for it.
    const fromStack = this.#code.sendersOf(similar?.reply).filter((part) =>
      part.name !== "main" || counts.phaseOf(part) !== "set-up"
    );
    const anyReply = (similar ?? this.#answered.at(-1))?.reply;
    const nearFile = fromStack[0]?.file ??
      stacks.wholeStackOf(anyReply).at(-1)?.file ?? "";
    const type = typeLabelOf(message.body);
    const registered = text.handlersOf(type, nearFile);
    // A stack is certain, so it wins if the text has several candidates.
    if (fromStack.length > 0 && registered.length > 1) return fromStack;
    const found = isNonEmpty(registered)
      ? registered
      : [...this.#findByCounts(message), ...text.branchesFor(type, nearFile)];
    const handlers = [...found, ...fromStack];
    if (handlers.length > 0) return handlers;
    const isAnsweredInLoop = similar !== undefined &&
      table.operationOf(similar) !== undefined;
    return isAnsweredInLoop ? this.#code.mainLoops() : [];
  }

  /**
   * Whether a function only seems to be called by some code, because it has the
   * name of a request that it handles. A call such as `store.read()` looks like
   * one of the handler `read`, but that ran only for its own requests.
   */
  isNamesake(callee: Part, callers: readonly Part[]): boolean {
    return this.#operations.some((request) => {
      if (!hasNameOf(callee, request)) return false;
      const ids = this.#partsRunFor(request).map(idOf);
      return ids.includes(idOf(callee)) &&
        !callers.some((caller) => ids.includes(idOf(caller)));
    });
  }

  /** Returns the outermost of the parts that ran once for each message with the type of `message`. */
  #findByCounts(message: TracedMessage): Part[] {
    const { run: { table }, text } = this.#code;
    const parts = this.#partsRunFor(message);
    // All code of the set-up runs once, so only a name tells its parts apart.
    if (isSetUpRequest(message, table)) {
      return parts.filter((part) => hasNameOf(part, message));
    }
    const callees = parts.filter(({ handles }) => handles === undefined)
      .flatMap((part) => text.calleesOf(part))
      .map(idOf);
    return parts.filter((part) => !callees.includes(idOf(part)));
  }

  #partsRunFor(message: TracedMessage): Part[] {
    const { run: { table }, text, helpers, counts } = this.#code;
    return getOrInsert(this.#partsByType, typeLabelOf(message.body), () => {
      const parts = findLinesRunFor(message, table, counts)
        .flatMap((place) => text.partAt(place) ?? [])
        .filter((part) => part.handles || !helpers.has(part));
      return withoutDuplicates(parts);
    });
  }
}

/** Returns a key that is equal for messages of one type, if both or neither come from a client. */
function kindOf({ src, body }: TracedMessage): string {
  return `${isClient(src)} ${body.type}`;
}

function hasNameOf({ name = "" }: Part, { body }: TracedMessage): boolean {
  return name !== "__init__" && mentionsType(name, typeLabelOf(body));
}

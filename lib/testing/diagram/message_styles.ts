/** Gives each message of a diagram its label and its colour. */
import type { Body } from "../../core/rpc/message.ts";
import { copyData } from "../../util/copy_data.ts";
import { isDefinite } from "../../util/errors.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";
import { requireSync } from "../../util/require_sync.ts";
import {
  baseType,
  COLOURS,
  FAILED_COLOUR,
  looksLikeReply,
  REFUSED_COLOUR,
} from "./message_colours.ts";
import type { Described, DiagramOptions } from "./options.ts";

/** The appearance of a message's arrow. */
export interface MessageStyle {
  label: string;
  colour: string;
  isReply: boolean;
}

/** Styles messages, assigning a colour to each kind on first appearance. */
export class MessageStyler {
  /**
   * The colours assigned so far, by kind. A message's kind is its request type,
   * unless the `describe` option returns a different kind.
   */
  readonly colours = new Map<string, string>();
  readonly #describe: DiagramOptions["describe"];
  readonly #palette = cycle(COLOURS);

  constructor({ types = [], describe }: DiagramOptions) {
    this.#describe = describe;
    // The listed types get the same colours whichever message comes first.
    for (const type of types) this.#getOrAssignColour(type);
  }

  /**
   * Returns a message's style, and assigns a colour if its kind is new. A reply
   * has its request's colour, unless it is an error or a refusal.
   */
  style(body: Body): MessageStyle {
    const described: Described =
      requireSync(this.#describe?.(copyData(body)), "describe") ??
        { text: body.type, kind: baseType(body.type) };
    return {
      label: described.text,
      colour: this.#chooseColour(described, body),
      isReply: described.answer !== undefined || looksLikeReply(body),
    };
  }

  #chooseColour({ kind, answer }: Described, { code }: Body): string {
    if (kind === "error") {
      const hadNoEffect = typeof code === "number" && isDefinite(code);
      return hadNoEffect ? REFUSED_COLOUR : FAILED_COLOUR;
    }
    return answer === "no" ? REFUSED_COLOUR : this.#getOrAssignColour(kind);
  }

  #getOrAssignColour(kind: string): string {
    return getOrInsert(this.colours, kind, () => this.#palette.next().value);
  }
}

/** Yields the items in order, forever. `items` must not be empty. */
function* cycle<T>(items: readonly T[]): Generator<T, never> {
  while (true) yield* items;
}

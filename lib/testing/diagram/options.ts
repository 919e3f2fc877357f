/** The options of a space-time diagram. */
import type { Body } from "../../core/rpc/message.ts";

/** A message's description: see {@linkcode DiagramOptions.describe}. */
export interface Described {
  /** The label of the message's arrow. */
  text: string;
  /**
   * The message's category. Each category has a colour and an entry in the
   * legend.
   */
  kind: string;
  /**
   * For a reply, whether it accepts or refuses the request.
   *
   * @default undefined, for a request
   */
  answer?: "yes" | "no" | undefined;
}

/** Options of `diagram` and `diagrams`. */
export interface DiagramOptions {
  /**
   * Start of the time span, in ms. Messages in flight at that time are drawn
   * completely.
   *
   * @default {0}
   */
  fromMs?: number | undefined;
  /**
   * End of the time span, in ms, at least `fromMs`. Messages in flight at that
   * time are drawn completely.
   *
   * @default {Infinity}
   */
  toMs?: number | undefined;
  /**
   * Ids of the clients, nodes and services to draw. Each must be in the trace.
   *
   * @default all
   */
  lanes?: readonly string[] | undefined;
  /**
   * Message types, in the order in which colours are assigned. When drawing
   * part of a trace, pass the full trace's types to keep the same colours.
   *
   * @default in order of appearance
   */
  types?: readonly string[] | undefined;
  /**
   * Distance between lanes, in px. Below 100, messages have no labels.
   *
   * @default {150}
   */
  laneGap?: number | undefined;
  /**
   * Describes a message. If it returns `undefined`, the diagram shows the
   * message's type. It must be synchronous.
   *
   * @default the message's type
   */
  describe?: ((body: Body) => Described | undefined) | undefined;
}

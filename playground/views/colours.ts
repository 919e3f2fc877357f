/** The colours of the network, which are the same in all views. */
import {
  baseType,
  COLOURS,
} from "../../lib/testing/diagram/message_colours.ts";
import type { NonEmpty } from "../../lib/util/non_empty.ts";
import type { NodeState, RpcOutcome } from "../frame.ts";
import { mix } from "./geometry.ts";

/** The colours of a theme. */
export interface Palette {
  /** The colour of ordinary text. */
  ink: string;
  /** The colour of secondary text and outlines. */
  soft: string;
  /** The colour of intact links, and of the tracks behind the rings of timers. */
  line: string;
  /** The colour of errors, cut links and nodes that are down. */
  error: string;
  /** The colour behind the network, which also fills hollow shapes. */
  background: string;
  /** The background of a node without a term, by its state. */
  disc: Record<NodeState, string>;
  /** The colour with which a node flashes when an RPC ends, by the outcome. */
  rpcOutcome: Record<RpcOutcome, string>;
  /** The colour of the rings of pending requests. */
  waiting: string;
  /** The colour of the rings of other timers. */
  timer: string;
  /** The colour that highlights the selection. */
  mark: string;
  isDark: boolean;
}

export const LIGHT: Palette = {
  ink: "#1b2230",
  soft: "#667085",
  line: "#d3d9e4",
  error: "#c5221f",
  background: "#ffffff",
  disc: {
    up: "#edf0f6",
    starting: "#f7f8fa",
    joining: "#f7f8fa",
    slow: "#fff0cc",
    paused: "#dfe3ea",
    down: "#ffffff",
  },
  rpcOutcome: { replied: "#1e9e4a", reaped: "#d93025", cancelled: "#8a929c" },
  waiting: "#4263eb",
  timer: "#e8890c",
  mark: "#e8890c",
  isDark: false,
};

export const DARK: Palette = {
  ink: "#e8ecf3",
  soft: "#98a2b3",
  line: "#323d50",
  error: "#ff7b72",
  background: "#151b26",
  disc: {
    up: "#263149",
    starting: "#1d2430",
    joining: "#1d2430",
    slow: "#4a3b16",
    paused: "#39414f",
    down: "#151b26",
  },
  rpcOutcome: { replied: "#4cc975", reaped: "#ff7b72", cancelled: "#9aa4b2" },
  waiting: "#91a7ff",
  timer: "#ffb454",
  mark: "#ffb454",
  isDark: true,
};

/** The colours of a term: strong for a leader and its messages, pale for its followers. */
export interface TermColours {
  strong: string;
  pale: string;
}

/** The colours that terms take in turn. Orange and red have other meanings. */
const TERMS: Readonly<Record<"light" | "dark", NonEmpty<TermColours>>> = {
  light: [
    { strong: "#2f55d4", pale: "#dbe4ff" },
    { strong: "#0b7a5e", pale: "#cdf0e4" },
    { strong: "#8a3ab9", pale: "#f0dcfb" },
    { strong: "#a8326e", pale: "#fadbe9" },
    { strong: "#5c6b00", pale: "#e9efbf" },
    { strong: "#7a4a1d", pale: "#eee0d0" },
    { strong: "#0f7490", pale: "#cfeef7" },
  ],
  dark: [
    { strong: "#8fa8ff", pale: "#26345f" },
    { strong: "#55d0a8", pale: "#17453a" },
    { strong: "#d09bf2", pale: "#44275a" },
    { strong: "#f08fbb", pale: "#55243c" },
    { strong: "#c3d36a", pale: "#3d4416" },
    { strong: "#d3b08c", pale: "#4a3724" },
    { strong: "#6cc7e2", pale: "#17414f" },
  ],
};

/** Returns the colours of a term. */
export function termColours(term: number, { isDark }: Palette): TermColours {
  const colours = TERMS[isDark ? "dark" : "light"];
  return colours[Math.max(0, term - 1) % colours.length] ?? colours[0];
}

/** The types of messages, in the order of their colours. */
export type MessageTypes = readonly string[];

/** Returns the colour of a type of message. A reply has the colour of its request. */
export function typeColour(
  type: string,
  types: MessageTypes,
  palette: Palette,
): string {
  const index = Math.max(0, types.indexOf(baseType(type)));
  const colours = palette.isDark ? LIGHTENED : COLOURS;
  return colours[index % colours.length] ?? palette.soft;
}

/**
 * The share of white that is mixed into colours for dark backgrounds. With
 * more, the colours would look alike.
 */
const WHITE_SHARE = 0.36;

/** The colours of types on dark backgrounds. */
const LIGHTENED = COLOURS.map(lighten);

/** Mixes white into a colour of the form `#rrggbb`. */
function lighten(colour: string): string {
  return colour.replace(
    /[\da-f]{2}/gi,
    (channel) =>
      Math.round(mix(parseInt(channel, 16), 255, WHITE_SHARE)).toString(16),
  );
}

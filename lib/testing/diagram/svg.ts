/**
 * Writes the markup of SVG elements. Functions that take a point round its y
 * coordinate, and write its x coordinate as given.
 */
import { escape } from "../util/html.ts";

/**
 * The control characters other than line feed and tab. The class is a double
 * negation: `\P{Cc}` matches everything but control characters.
 */
const CONTROL_CHARACTERS = /[^\P{Cc}\n\t]/gu;

/** The attributes of an element. `undefined` values are omitted. */
export type Attributes = Readonly<Record<string, string | number | undefined>>;

/** A position in px. */
export interface Point {
  x: number;
  y: number;
}

/**
 * Returns an element's markup. Attribute values and `content` are not escaped,
 * so pass untrusted text through {@linkcode escapeXml} first.
 */
export function element(
  name: string,
  attributes: Attributes,
  content?: string,
): string {
  let tag = name;
  for (const key in attributes) {
    const value = attributes[key];
    if (value !== undefined) tag += ` ${key}="${value}"`;
  }
  return content === undefined ? `<${tag}/>` : `<${tag}>${content}</${name}>`;
}

/** Returns an element with each child on a line of its own. */
export function container(
  name: string,
  attributes: Attributes,
  children: readonly string[],
): string {
  const lines = children.map((child) => `${child}\n`);
  return element(name, attributes, `\n${lines.join("")}`);
}

/** Returns a straight line. */
export function line(from: Point, to: Point, style: Attributes): string {
  const ends = { x1: from.x, y1: round(from.y), x2: to.x, y2: round(to.y) };
  return element("line", { ...ends, ...style });
}

/** Returns a positioned part of a `text` element. Escapes the text. */
export function tspan({ x, y }: Point, text: string): string {
  return element("tspan", { x, y: round(y) }, escapeXml(text));
}

/**
 * Returns a `title` element, which viewers show as its parent's tooltip.
 * Escapes the text.
 */
export function title(text: string): string {
  return element("title", {}, escapeXml(text));
}

/** Moves markup from the origin to a point. */
export function translate({ x, y }: Point, content: string): string {
  return element("g", { transform: `translate(${x} ${round(y)})` }, content);
}

/**
 * Returns the style of a white outline, which keeps text readable on top of
 * lines.
 */
export function halo({ width }: { width: number }): Attributes {
  return { "paint-order": "stroke", stroke: "#fff", "stroke-width": width };
}

/** Rounds a coordinate to one decimal, to keep the markup short. */
export function round(value: number): number {
  return Math.round(value * 10) / 10;
}

/**
 * Escapes text for XML. Control characters other than line feed and tab become
 * "?", because XML forbids most of them even when escaped.
 */
export function escapeXml(text: string): string {
  return escape(text).replaceAll(">", "&gt;").replace(CONTROL_CHARACTERS, "?");
}

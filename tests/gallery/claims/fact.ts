/** The form of the table's entries: a fact, and the sentences that state it. */
import type { StoredMark } from "../../../lib/testing/causes/pointers.ts";
import type { SourceMark } from "../../../lib/tools/diagnosis/story/story.ts";
import type { Message, Run } from "./run.ts";

export interface Claim {
  kind: string;
  text: string;
  /** The word before a note. A "Cause" claims more than the same text does as "Seen". */
  label?: string | undefined;
  /** The lines below a note. */
  rows?: readonly string[];
  mark?: StoredMark | undefined;
  place?: SourceMark;
}

/** Returns `undefined` if the claim has other words. */
export type Check = (run: Run, claim: Claim) => boolean | undefined;

export interface Fact {
  fact: string;
  /** The part of the claim that these checks can't confirm. */
  except?: string;
  checks: readonly [Check, ...Check[]];
}

export type Facts = Readonly<Record<string, Fact>>;

type NamesIn<Template> = Template extends
  `${string}{${infer Name}}${infer Rest}` ? Name | NamesIn<Rest> : never;

/** A part that the sentence leaves out is "". */
export type Parts<Template> = Record<NamesIn<Template>, string>;

const WORDS = /^(node|src|dest|peer|store|client|unit)\d?$/;
const NUMBERS = /^(count|time|ms|op|offset)\d?$/;

function groupFor(name: string): string {
  if (WORDS.test(name)) return `(?<${name}>[\\w-]+)`;
  return NUMBERS.test(name)
    ? `(?<${name}>-?\\d+(?:\\.\\d+)?)`
    : `(?<${name}>.+?)`;
}

/**
 * Matches a whole text, with or without its full stop. In the template, `{name}` is a part,
 * which must be the same each time. `[words]` are optional, and `<a|b>` is a choice.
 */
export function parse<Template extends string>(
  template: Template,
  text: string,
): Parts<Template> | undefined {
  const names = new Set<string>();
  const source = template.replace(/[.()?*+]/g, "\\$&")
    .replace(/[[<]/g, "(?:").replaceAll("]", ")?").replaceAll(">", ")")
    .replace(/\{(\w+)\}/g, (_, name) => {
      if (names.has(name)) return `\\k<${name}>`;
      names.add(name);
      return groupFor(name);
    });
  const match = RegExp(`^${source}\\.?$`, "s").exec(text);
  if (!match) return undefined;
  const parts = [...names].map((name) => [name, match.groups?.[name] ?? ""]);
  return Object.fromEntries(parts);
}

export function says<Template extends string>(
  template: Template,
  isTrue: (run: Run, parts: Parts<Template>, claim: Claim) => unknown,
): Check {
  return (run, claim) => {
    const parts = parse(template, claim.text);
    return parts && Boolean(isTrue(run, parts, claim));
  };
}

/** Checks the words beside a message. */
export function labels<Template extends string>(
  template: Template,
  isTrue: (message: Message, run: Run, parts: Parts<Template>) => unknown,
): Check {
  return says(template, (run, parts, { mark }) => {
    const message = mark && run.messages[mark.m];
    return message && isTrue(message, run, parts);
  });
}

/** Checks the words at a source line, which must exist and have the stored code. */
export function marksLine<Template extends string>(
  template: Template,
  isTrue: (place: SourceMark, run: Run, parts: Parts<Template>) => unknown,
): Check {
  return says(
    template,
    (run, parts, { place }) =>
      place && isInSource(place, run) && isTrue(place, run, parts),
  );
}

export function codeAt({ file, line = 0 }: SourceMark, run: Run): string {
  return file ? run.read(file).split("\n")[line - 1] ?? "" : "";
}

function isInSource(place: SourceMark, run: Run): boolean {
  if (!place.line) return place.name !== undefined;
  const squeezed = (text = "") => text.replace(/\s|…$/g, "");
  const code = squeezed(codeAt(place, run));
  return code !== "" && code.startsWith(squeezed(place.code));
}

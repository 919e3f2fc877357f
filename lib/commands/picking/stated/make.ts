/**
 * Gyre understands only plain variables and recipes in a Makefile. This module finds
 * the variables and lines that depend on other features, so that Gyre skips them
 * instead of starting a program with wrong arguments.
 */
import { addToGroup } from "../../../util/group_by.ts";
import type { Line } from "./line.ts";

/** Matches the features that may change every recipe. */
const GLOBAL_FEATURES = [
  /^ *(-|s)?include\s/,
  /^ *unexport\b/,
  // `export` without a name, or with a computed one, as in `export $(NAMES)`
  /^ *export *(#|\$|$)/,
  /^ *\.(ONESHELL|EXPORT_ALL_VARIABLES|RECIPEPREFIX)\b/,
  // `$(eval …)` outside a comment
  /^[^#]*\$[({]eval\s/,
];
/** Matches the start of a condition, or of a definition with several lines. */
const BLOCK_START = /^ *(ifn?(eq|def)|((export|override) +)*define)\b/;
const BLOCK_END = /^ *end(if|ef)\b/;
/** Captures the keywords at the start of a line, and the variable's name after them. */
const KEYWORDS_AND_NAME =
  /^( *(?:(?:export|override|private|define|undefine)\s+)*)([\w-]+)/;
/** Matches the operator of a definition, such as `:=`. */
const ASSIGNMENT_OPERATOR = /\s*[:?+!]*=/;
/** Captures the rest of a declaration, up to a comment. */
const FURTHER_NAMES = /([\w ]*)(?:#|$)/;
/**
 * Matches a definition, such as `export A := 1`, or a declaration, such as `export A B C`.
 * It captures the keywords and the first name. Only for a declaration, it also captures the further names.
 */
const VARIABLE = new RegExp(
  `${KEYWORDS_AND_NAME.source}(?:${ASSIGNMENT_OPERATOR.source}|${FURTHER_NAMES.source})`,
);
/** Captures both sides of the colon in a rule, such as `test: build` or `test: BIN = x`. */
const RULE = /^([^\t#:=][^#:=]*)::?(?![:=])([^#;]*)/;
/** Matches a recipe that runs Make again, which may override variables. */
const SUB_MAKE = /^\t.*(\$[({]MAKE[)}]|\bmake\s)/;

/** The parts of a Makefile that can't be taken at face value. */
export interface Doubts {
  /** The variables that are set in any other way than by a single, plain definition. */
  variables: Set<string>;
  /** The variables that may be in a recipe's environment. */
  exported: Set<string>;
  /** The numbers of the lines whose commands must be skipped. */
  lines: Set<number>;
}

type MakeLine = Pick<Line, "text" | "number">;

interface PlacedLine extends MakeLine {
  /** Whether the line is inside a condition, or inside a definition with several lines. */
  isInBlock: boolean;
}

/** Finds the variables and the lines of a Makefile that can't be taken at face value. */
export function findDoubts(lines: readonly MakeLine[]): Doubts {
  const placed = markBlocks(lines);
  return { ...findDoubtfulVariables(placed), lines: findDoubtfulLines(placed) };
}

function markBlocks(lines: readonly MakeLine[]): PlacedLine[] {
  const placed: PlacedLine[] = [];
  let depth = 0;
  for (const { text, number } of lines) {
    if (BLOCK_START.test(text)) depth++;
    else if (BLOCK_END.test(text)) depth--;
    placed.push({ text, number, isInBlock: depth > 0 });
  }
  return placed;
}

/**
 * A line is doubtful inside a block, and in the rule of a target that has variables of
 * its own. All lines are doubtful if a feature may change every recipe.
 */
function findDoubtfulLines(lines: readonly PlacedLine[]): Set<number> {
  const texts = lines.map(({ text }) => text);
  const doubtfulTargets = targetsWithVariables(texts);
  // A pattern or a variable in such a target may stand for any other.
  const hasWildTarget = [...doubtfulTargets].some((name) => /[%$]/.test(name));
  const doubtsAllLines = hasWildTarget ||
    texts.some(hasGlobalFeature);
  const doubtful = new Set<number>();
  let isInDoubtfulRule = false;
  for (const { text, number, isInBlock } of lines) {
    const [, targets] = RULE.exec(text) ?? [];
    if (targets) {
      isInDoubtfulRule = splitWords(targets)
        .some((target) => doubtfulTargets.has(target));
    }
    if (doubtsAllLines || isInDoubtfulRule || isInBlock) doubtful.add(number);
  }
  return doubtful;
}

function hasGlobalFeature(text: string): boolean {
  return GLOBAL_FEATURES.some((feature) => feature.test(text));
}

function findDoubtfulVariables(
  lines: readonly PlacedLine[],
): Omit<Doubts, "lines"> {
  const variables = new Set<string>();
  const exported = new Set<string>();
  const defined = new Set<string>();
  for (const { text, isInBlock } of lines) {
    // Inside a condition, a definition may start with a tab.
    const { names, isPlain, isExported } = readVariables(
      isInBlock ? text.trim() : text,
    );
    for (const name of names) {
      if (!isPlain || isInBlock || defined.has(name)) variables.add(name);
      if (isExported) exported.add(name);
      defined.add(name);
    }
    for (const name of overriddenVariables(text)) {
      variables.add(name);
      exported.add(name);
    }
  }
  return { variables, exported };
}

/** Reads a line that defines or declares variables. Only `NAME = value` and `export NAME = value` are plain. */
function readVariables(
  text: string,
): { names: string[]; isPlain: boolean; isExported: boolean } {
  const [, keywords = "", firstName = "", furtherNames] = VARIABLE.exec(text) ??
    [];
  const isDefinition = furtherNames === undefined;
  return {
    names: splitWords(firstName + (furtherNames ?? "")),
    isPlain: isDefinition && /^(export +)?$/.test(keywords),
    isExported: keywords.includes("export"),
  };
}

/** Returns the variables that a line such as `make test BIN=x` sets. */
function overriddenVariables(text: string): readonly string[] {
  if (!SUB_MAKE.test(text)) return [];
  return text.match(/\b\w+(?==)/g) ?? [];
}

/** Returns the targets that have variables of their own, and their prerequisites, which inherit those. */
function targetsWithVariables(texts: readonly string[]): Set<string> {
  const found = new Set<string>();
  const prerequisites = new Map<string, string[]>();
  for (const text of texts) {
    const [, targets = "", rest = ""] = RULE.exec(text) ?? [];
    // The "=" in a prerequisite such as `$(SOURCES:.c=.o)` sets nothing.
    const setsVariable = /^[^$]*=/.test(rest);
    for (const target of splitWords(targets)) {
      if (setsVariable) found.add(target);
      else addToGroup(prerequisites, target, rest);
    }
  }
  // The loop also visits the targets that it adds.
  for (const target of found) {
    const lists = prerequisites.get(target) ?? [];
    for (const name of lists.flatMap(splitWords)) found.add(name);
  }
  return found;
}

function splitWords(text: string): string[] {
  return text.match(/\S+/g) ?? [];
}

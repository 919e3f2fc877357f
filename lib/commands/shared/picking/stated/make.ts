/** Finds the parts of a Makefile whose meaning the reader of recipes would get wrong. */

/** Matches the features that may change every recipe. */
const GLOBAL =
  /^ *((-|s)?include\s|unexport\b|export *(#|\$|$)|\.(ONESHELL|EXPORT_ALL_VARIABLES|RECIPEPREFIX)\b)|^[^#]*\$[({]eval\s/;
const BLOCK = /^ *(ifn?(eq|def)|((export|override) +)*define)\b/;
/** Captures the keywords in front of a variable, its name, and the rest of a list of names. */
const VARIABLE =
  /^( *(?:(?:export|override|private|define|undefine)\s+)*)([\w-]+)(?:\s*[:?+!]*=|([\w ]*)(?:#|$))/;
const RULE = /^([^\t#:=][^#:=]*)::?(?![:=])([^#;]*)/;
const SUB_MAKE = /^\t.*(\$[({]MAKE[)}]|\bmake\s)/;

export interface Doubts {
  /** The variables that are set in any other way than by a single, plain definition. */
  variables: Set<string>;
  /** The variables that may be in a recipe's environment. */
  exported: Set<string>;
  /** The numbers of the lines whose commands must be skipped. */
  lines: Set<number>;
}

export function doubtsIn(
  lines: readonly { text: string; number: number }[],
): Doubts {
  const doubts: Doubts = {
    variables: new Set(),
    exported: new Set(),
    lines: new Set(),
  };
  const isGlobal = lines.some(({ text }) => GLOBAL.test(text));
  const special = targetsWithVariables(lines.map(({ text }) => text));
  const hasPattern = /[%$]/.test([...special].join());
  const defined = new Set<string>();
  let [depth, isSpecial] = [0, false];
  for (const { text, number } of lines) {
    if (BLOCK.test(text)) depth++;
    else if (/^ *end(if|ef)\b/.test(text)) depth--;
    const [, targets] = RULE.exec(text) ?? [];
    if (targets) isSpecial = wordsOf(targets).some((one) => special.has(one));
    if (isGlobal || hasPattern || isSpecial || depth > 0) {
      doubts.lines.add(number);
    }
    // Inside a condition, a definition may start with a tab.
    const [, keywords = "", first = "", others] =
      VARIABLE.exec(depth > 0 ? text.trim() : text) ?? [];
    for (const name of wordsOf(first + (others ?? ""))) {
      const isPlain = /^(export +)?$/.test(keywords) && others === undefined;
      if (!isPlain || depth > 0 || defined.has(name)) {
        doubts.variables.add(name);
      }
      if (keywords.includes("export")) doubts.exported.add(name);
      defined.add(name);
    }
    for (const name of SUB_MAKE.test(text) && text.match(/\b\w+(?==)/g) || []) {
      doubts.variables.add(name);
      doubts.exported.add(name);
    }
  }
  return doubts;
}

/** Returns the targets that have variables of their own, and their prerequisites, which inherit those. */
function targetsWithVariables(texts: readonly string[]): Set<string> {
  const found = new Set<string>();
  const needs = new Map<string, string>();
  for (const text of texts) {
    const [, targets = "", rest = ""] = RULE.exec(text) ?? [];
    for (const target of wordsOf(targets)) {
      if (/^[^$]*=/.test(rest)) found.add(target);
      else needs.set(target, `${needs.get(target) ?? ""} ${rest}`);
    }
  }
  // The loop also visits the targets that it adds.
  for (const target of found) {
    for (const one of wordsOf(needs.get(target) ?? "")) found.add(one);
  }
  return found;
}

function wordsOf(text: string): string[] {
  return text.match(/\S+/g) ?? [];
}

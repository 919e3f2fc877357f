/** The last line of a round, with the results of the search and of the test. */
import {
  type Ending,
  type Grade,
  isReservedPass,
} from "../../../tools/diagnosis/analysis/ending.ts";
import {
  type NamedEnding,
  passText,
  reservedPassesText,
  withWarning,
} from "../../../tools/diagnosis/words/ending_words.ts";
import type { Paint } from "../../../tools/report/terminal/verdict_colour.ts";
import { isFinding, type StepResult } from "../../shared/round/round.ts";

/** The words for the results that are no pass, from the worst to the best. */
const OTHERS = {
  "failed": "invalid",
  "found a mistake": "invalid",
  "not run": "unknown",
  "without a verdict": "unknown",
} as const satisfies Record<string, Grade>;

export function lastLine(results: readonly StepResult[], paint: Paint): string {
  const isTable = results.some(({ name }) => name !== results[0]?.name);
  const textOf = (step: StepResult["step"]) => {
    const own = results.filter((result) => result.step === step);
    const latest = [...new Map(own.map((last) => [last.name, last])).values()];
    const parts = [
      ...otherParts(latest, isTable),
      ...passParts(latest, isTable),
    ];
    return parts.map((part) => paint(...part)).join(", ") ||
      paint("not run", "unknown");
  };
  return `Short search: ${textOf("search")}. Test: ${textOf("test")}.`;
}

type Part = [text: string, shade: Grade];

function otherParts(results: readonly StepResult[], isTable: boolean): Part[] {
  return Object.entries(OTHERS).flatMap(([words, shade]): Part[] => {
    const { length } = results.filter(({ ending }) =>
      otherWords(ending) === words
    );
    if (length === 0) return [];
    return [[isTable ? `${length} ${words}` : words, shade]];
  });
}

function otherWords(
  ending: Ending | undefined,
): keyof typeof OTHERS | undefined {
  if (ending === undefined) return "not run";
  if (ending.grade === "valid") return undefined;
  if (!isFinding(ending)) return "without a verdict";
  return ending.grade === "unknown" ? "found a mistake" : "failed";
}

function passParts(results: readonly StepResult[], isTable: boolean): Part[] {
  const passes = results.flatMap(({ name, ending }): NamedEnding[] =>
    ending?.grade === "valid" ? [{ name, ending }] : []
  );
  const reserved = passes.filter(({ ending }) => isReservedPass(ending));
  const plain = passes.length - reserved.length;
  const parts: Part[] = [];
  if (reserved[0]) {
    const { ending } = reserved[0];
    const text = isTable
      ? reservedPassesText(reserved)
      : withWarning(passText(ending.reservations), ending);
    parts.push([text, "unknown"]);
  }
  if (plain > 0) parts.push([isTable ? `${plain} passed` : "passed", "valid"]);
  return parts;
}

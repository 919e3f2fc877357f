/** The last lines of a round: the results of the search and of the test, and what failed. */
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
import { isNonEmpty } from "../../../util/non_empty.ts";
import { isFinding, type StepResult } from "../../shared/round/round.ts";

/** Only a search is recorded as stopped. If its test passes after all, it runs again. */
const STOPPED = "stopped because the test didn't pass";

/** The words for the results other than a pass, from the worst to the best, with the grades that colour them. */
const NO_PASS_WORDS = {
  "failed": "invalid",
  "found a mistake": "invalid",
  "not run": "unknown",
  [STOPPED]: "unknown",
  "without a verdict": "unknown",
} as const satisfies Record<string, Grade>;

/** Returns a line such as "Short search: passed. Test: failed." For a table, it has counts. */
export function lastLine(results: readonly StepResult[], paint: Paint): string {
  const describe = (step: StepResult["step"]) => {
    const parts = listParts(latestByName(results, step), hasRows(results));
    return parts.map(([text, shade]) => paint(text, shade)).join(", ");
  };
  return `Short search: ${describe("search")}. Test: ${describe("test")}.`;
}

/** Describes the first failure of a round, if it has one. */
export function failureLine(
  results: readonly StepResult[],
): string | undefined {
  const failure = [
    ...latestByName(results, "search"),
    ...latestByName(results, "test"),
  ].find(({ problem }) => problem);
  if (failure === undefined) return undefined;
  const row = hasRows(results) ? ` in ${failure.name}` : "";
  return `What failed${row}: ${failure.problem}`;
}

function hasRows(results: readonly StepResult[]): boolean {
  return new Set(results.map(({ name }) => name)).size > 1;
}

/** Keeps a step's last result of each name, because a round may record a row several times. */
function latestByName(
  results: readonly StepResult[],
  step: StepResult["step"],
): StepResult[] {
  const ofStep = results.filter((result) => result.step === step);
  const byName = new Map(ofStep.map((result) => [result.name, result]));
  return [...byName.values()];
}

/** A piece of the line, and the grade whose colour it gets. */
type Part = [text: string, shade: Grade];

/** Describes the results of one step, the worst first. */
function listParts(results: readonly StepResult[], isTable: boolean): Part[] {
  if (results.length === 0) return [["not run", "unknown"]];
  return [...noPassParts(results, isTable), ...passParts(results, isTable)];
}

function noPassParts(results: readonly StepResult[], isTable: boolean): Part[] {
  return Object.entries(NO_PASS_WORDS).flatMap(([words, shade]): Part[] => {
    const matching = results.filter(({ ending }) =>
      describeNoPass(ending) === words
    );
    if (matching.length === 0) return [];
    return [[isTable ? `${matching.length} ${words}` : words, shade]];
  });
}

function describeNoPass(
  ending: Ending | undefined,
): keyof typeof NO_PASS_WORDS | undefined {
  if (ending === undefined) return "not run";
  if (ending.grade === "valid") return undefined;
  if (ending.grade === "interrupted") return STOPPED;
  if (!isFinding(ending)) return "without a verdict";
  return ending.grade === "unknown" ? "found a mistake" : "failed";
}

function passParts(results: readonly StepResult[], isTable: boolean): Part[] {
  const passes = results.flatMap(({ name, ending }): NamedEnding[] =>
    ending?.grade === "valid" ? [{ name, ending }] : []
  );
  const reserved = passes.filter(({ ending }) => isReservedPass(ending));
  const plainCount = passes.length - reserved.length;
  const parts: Part[] = [];
  if (isNonEmpty(reserved)) {
    const { ending } = reserved[0];
    const text = isTable
      ? reservedPassesText(reserved)
      : withWarning(passText(ending.reservations), ending);
    parts.push([text, "unknown"]);
  }
  if (plainCount > 0) {
    parts.push([isTable ? `${plainCount} passed` : "passed", "valid"]);
  }
  return parts;
}

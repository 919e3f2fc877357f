/** The verdict of `gyre test --samples`, as text and as JSON. */
import { checkEnding } from "../../tools/diagnosis/analysis/ending.ts";
import { mainQualifier } from "../../tools/diagnosis/words/ending_words.ts";
import type { CheckResult } from "../../tools/report/terminal/command_result.ts";
import { plainText } from "../../tools/diagnosis/words/event_words.ts";
import type { TestOptions } from "../../tools/runner/options.ts";
import type { SampleResult } from "../../tools/runner/samples/check.ts";
import {
  evidenceLines,
  exitHints,
  failureText,
} from "../../tools/runner/samples/words.ts";
import { indentedTable } from "../../util/columns.ts";
import { plural } from "../../util/plural.ts";
import { uncheckedNote } from "../../tools/diagnosis/words/note.ts";

const MAX_NAME = 60;
const EXTRA_LINES =
  "Gyre compares all of stdout. Print logs to stderr. If the task lists only the start of its output, add the rest to the sample";

export function samplesVerdict(
  results: readonly SampleResult[],
  options: TestOptions,
  program: string | undefined,
): CheckResult {
  const { pace, seed, date } = options;
  const differences = results.flatMap(({ difference }) => difference ?? []);
  const passed = differences.length === 0;
  const grade = passed ? "valid" : "invalid";
  const hints = exitHints(results);
  if (differences.some(({ expected }) => expected === undefined)) {
    hints.push(EXTRA_LINES);
  }
  const risk = { kind: "risk", hints: hints.length } as const;
  const ending = checkEnding(grade, options, hints.length > 0 ? [risk] : []);
  const all = plural(results.length, "sample");
  const summary = passed
    ? `Valid: ${all} passed${mainQualifier(ending.reservations)}.`
    : `Invalid: ${differences.length} of ${all} failed.`;
  const races = pace
    ? "; races that change the order of lines (they need real time)"
    : "";
  const lines = [
    summary,
    ...indentedTable(results.map(rowOf)),
    ...results.flatMap(detailsOf),
    ...hints.map((text) => `Hint: ${text}.`),
    ...passed
      ? [
        uncheckedNote(
          `any other input${races}. Only these samples ran, and the task may have more tests`,
        ),
      ]
      : [],
  ];
  const json = {
    kind: "samples",
    program,
    verdict: grade,
    passed,
    ...pace && { seed, date },
    samples: results.map(jsonOf),
    hints,
  };
  const repeat = pace && `add --seed ${seed} --date ${date}`;
  return {
    kind: "check",
    ending,
    summary,
    lines,
    json,
    repeat,
    stored: undefined,
    nodeError: undefined,
  };
}

function rowOf({ sample, difference }: SampleResult, index: number): string[] {
  const name = plainText(sample.name.slice(0, MAX_NAME));
  return [String(index + 1), difference ? "failed" : "passed", name];
}

function detailsOf(result: SampleResult, index: number): string[] {
  if (!result.difference) return [];
  return [
    "",
    `Sample ${index + 1}: ${failureText(result)}.`,
    ...evidenceLines(result).map((line) => `  ${line}`),
  ];
}

function jsonOf({ sample, lines, log, ...facts }: SampleResult): object {
  return {
    name: sample.name,
    passed: !facts.difference,
    ...facts,
    stdout: lines,
    stderr: log,
  };
}

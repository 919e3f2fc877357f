/** The last line of a round, with the results of the search and of the test. */
import type { Grade } from "../../tools/report/terminal/command_result.ts";
import type { Paint } from "../../tools/report/terminal/verdict_colour.ts";
import type { Outcome, StepResult } from "./round.ts";

/** The words and the colour of each outcome, from the worst to the best. */
const OUTCOMES: readonly [Outcome, string, Grade][] = [
  ["failed", "failed", "invalid"],
  ["mistake", "found a mistake", "invalid"],
  ["not-run", "not run", "unknown"],
  ["no-verdict", "without a verdict", "unknown"],
  ["doubtful", "passed with a warning", "unknown"],
  ["passed", "passed", "valid"],
];

export function lastLine(results: readonly StepResult[], paint: Paint): string {
  const isTable = results.some(({ name }) => name !== results[0]?.name);
  const textOf = (step: StepResult["step"]) => {
    const own = results.filter((one) => one.step === step);
    const latest = [...new Map(own.map((one) => [one.name, one])).values()];
    const parts = OUTCOMES.flatMap(([outcome, words, grade]) => {
      const { length } = latest.filter((one) => one.outcome === outcome);
      if (length === 0) return [];
      return paint(isTable ? `${length} ${words}` : words, grade);
    });
    return parts.join(", ") || paint("not run", "unknown");
  };
  return `Short search: ${textOf("search")}. Test: ${textOf("test")}.`;
}

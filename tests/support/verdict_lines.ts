/** The text of a test's verdict, for tests that run no command. */
import type { Diagnosed } from "../../lib/tools/diagnosis/diagnose.ts";
import { type Story, verdictText } from "../../lib/tools/report/story/story.ts";
import { type Style, VERBOSE } from "../../lib/tools/report/story/style.ts";
import { verdictFrame } from "../../lib/tools/report/text/verdict.ts";

type Run = Pick<Story, "result" | "options"> & Partial<Story>;

export function verdictLines(
  summary: Diagnosed,
  run: Run,
  style: Style = VERBOSE,
): string[] {
  const frame = verdictFrame(summary, run.options.nodeIds);
  const { diagnosis } = summary;
  const story = { frame, diagnosis, logs: [], startedMs: Date.now(), ...run };
  return verdictText(story, style);
}

/** Renders a stored run again, from its `results.json` and the source files alone. */
import { tableLines } from "../../lib/commands/shared/table/table.ts";
import { statementLines } from "../../lib/tools/diagnosis/words/note.ts";
import { reportHtml } from "../../lib/tools/report/pages/first_screen.ts";
import { storyScreen } from "../../lib/tools/report/pages/story_screen.ts";
import { storyLines } from "../../lib/tools/report/story/story.ts";
import { BRIEF } from "../../lib/tools/report/story/style.ts";
import { diagnosedResult } from "../../lib/tools/report/terminal/result_text.ts";
import { otherOutputs, type Shown } from "../support/outputs.ts";

export interface Rendered {
  terminal: string;
  table: string;
  page: string;
  /** The outputs that name a pass in a few words. */
  others: Record<string, Shown>;
}

/** Prints the outputs as JSON. The arguments are the file, a flag, and the lines that followed the story. */
export async function main([file, flag, ...below]: string[]): Promise<number> {
  const run = JSON.parse(Deno.readTextFileSync(file!));
  const isVerbose = flag === "--verbose";
  const result = { ...diagnosedResult(run), isVerbose };
  const invocation = { gyre: "gyre", program: run.program, startedMs: 0 };
  const rendered: Rendered = {
    terminal: [
      ...statementLines(result.lines),
      ...storyLines(run, { ...BRIEF, isVerbose, below }),
      ...below,
    ].join("\n"),
    table: tableLines([{ id: "1", program: "node", result }]).join("\n"),
    page: reportHtml({ ...await storyScreen(run, invocation), commands: {} }),
    others: run.passed ? otherOutputs(run).outputs : {},
  };
  console.log(JSON.stringify(rendered));
  return 0;
}

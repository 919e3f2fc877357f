/** Renders a stored run again, from its `results.json` and the source files alone. */
import {
  closingRows,
  openingRows,
  storyRows,
} from "../../lib/commands/challenges/verdict_rows.ts";
import { tableLines } from "../../lib/commands/table/table.ts";
import { reportHtml } from "../../lib/tools/report/pages/first_screen.ts";
import { storyScreen } from "../../lib/tools/report/pages/story_screen.ts";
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

/** Prints the outputs as JSON. The arguments are the file, a flag, and the commands that followed the story. */
export async function main([file, flag, ...below]: string[]): Promise<number> {
  const run = JSON.parse(Deno.readTextFileSync(file!));
  const isVerbose = flag === "--verbose";
  const result = { ...diagnosedResult(run), isVerbose };
  const style = { ...BRIEF, isVerbose };
  const invocation = { gyre: "gyre", program: run.program, startedMs: 0 };
  const rendered: Rendered = {
    terminal: [
      ...openingRows(result, undefined, style),
      ...storyRows(result, style),
      ...below,
      ...closingRows(result, style),
    ].join("\n"),
    table: tableLines([{ id: "1", program: "node", result }]).join("\n"),
    page: reportHtml({ ...await storyScreen(run, invocation), commands: {} }),
    others: run.passed ? otherOutputs(run).outputs : {},
  };
  console.log(JSON.stringify(rendered));
  return 0;
}

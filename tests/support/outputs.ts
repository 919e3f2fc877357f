/** Renders one stored result in the outputs that a single command doesn't print. */
import { formatRowAsJson } from "../../lib/commands/table/row_json.ts";
import { tableLines } from "../../lib/commands/table/table.ts";
import { lastLine } from "../../lib/commands/test/watch/last_line.ts";
import type { Diagnosed } from "../../lib/tools/diagnosis/diagnose.ts";
import { runsPage } from "../../lib/tools/report/pages/runs_page.ts";
import { diagnosedResult } from "../../lib/tools/report/terminal/result_text.ts";

/** The words of an output, and the grade whose colour they have. The total of a table has none. */
export interface Shown {
  text: string;
  shade?: string;
}

/** Marks a text with its colour. */
const paint = (text: string, tone: string) => `«${tone}»${text}`;

function painted(text: string): Shown {
  const [, shade, words] = /.*«(\w+)»(.*)/.exec(text)!;
  return { text: words!, shade: shade! };
}

export function otherOutputs(run: Diagnosed & { text: readonly string[] }) {
  const result = diagnosedResult(run);
  const row = { id: "1", program: "node", result };
  const [line, total] = tableLines([row], { paint, isTerminal: true }).slice(
    -2,
  );
  const { ending } = result;
  const step = { kind: "result", step: "test", name: "1", ending } as const;
  const other = { ...step, name: "2", ending: undefined };
  const list = runsPage([{ workload: "echo", time: "", results: run }]);
  const [, shade, word] = /<td class="(\w+)" title="[^"]*">([^<]*)/.exec(list)!;
  const outputs: Record<string, Shown> = {
    "row": painted(line!),
    "total": { text: total! },
    "watch": painted(lastLine([step], paint)),
    "watch of a table": painted(lastLine([step, other], paint)),
    "serve": { text: word!, shade: shade! },
  };
  return { outputs, json: JSON.parse(formatRowAsJson(row)) };
}

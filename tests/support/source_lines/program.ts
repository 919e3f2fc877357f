/** Python programs whose comments say what an observer would report about their lines. */
import { join } from "node:path";
import type {
  LineCount,
  Stack,
} from "../../../lib/tools/languages/shared/observer.ts";
import type { Repeat } from "../../../lib/tools/source_lines/failed_repeat.ts";

const SET_UP_MS = -5;

/**
 * Writes a program without its comments. These words may follow a `#`:
 * - `read_ok:2`: the line is the second call in the stack of that type, or of any type with `*`.
 * - `@read`: it runs whenever a message of that type arrives. `@any` stands for all types.
 * - `@setup`, `@never`: it runs once before the first request, or not at all.
 * - `@4x100-400`: it runs four times, from 100 to 400 ms.
 */
export function programIn(folder: string, source: string) {
  const file = join(folder, `${crypto.randomUUID()}.py`);
  Deno.writeTextFileSync(file, source.replace(/ +#.*/g, ""));
  const lines = source.split("\n");
  const stackOf = (type: string): Stack =>
    [1, 2, 3, 4].flatMap((depth) => {
      const call = RegExp(` (${type}|\\*):${depth}\\b`);
      const line = lines.findIndex((text) => call.test(text)) + 1;
      return line > 0 ? { file, line } : [];
    });

  /** Adds the counts to the reports of a run. */
  function count<Run extends Repeat>(run: Run): Run {
    for (const { node, report } of run.processes) {
      const counts = lines.flatMap((text, i) => {
        const [, word] = /#.*@(\S+)/.exec(text) ?? [];
        return word ? { line: i + 1, ...countOf(word, node, run) } : [];
      });
      report!.counts = [{ file, lines: counts }];
    }
    return run;
  }
  return { file, stackOf, count };
}

function countOf(
  word: string,
  node: string,
  { table }: Repeat,
): Omit<LineCount, "line"> {
  if (word === "setup") {
    return { count: 1, firstMs: SET_UP_MS, lastMs: SET_UP_MS };
  }
  const [, count, first, last] = /^(\d+)x(\d+)-(\d+)$/.exec(word) ?? [];
  if (count) return { count: +count, firstMs: +first!, lastMs: +last! };
  const times = table.messages.filter(({ dest, body, arrivals }) =>
    dest === node && arrivals > 0 && [body.type, "any"].includes(word)
  ).map(({ arrivedMs }) => arrivedMs);
  return { count: times.length, firstMs: times[0], lastMs: times.at(-1) };
}

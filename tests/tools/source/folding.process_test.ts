/** Functions are quoted whole if they fit, and folding never hides code without a sign. */
import { assert, assertEquals } from "@std/assert";
import { fileURLToPath } from "node:url";
import type { SourceMark } from "../../../lib/tools/diagnosis/story/story.ts";
import { Functions } from "../../../lib/tools/source/functions.ts";
import { chooseQuotes } from "../../../lib/tools/source/quotes.ts";
import { test } from "../../support/permissions.ts";

const FILES = [
  "go/log/main.go",
  "go/broadcast/main.go",
  "python/log.py",
  "python/transactions.py",
];
const hasCode = (text: string) => /^\s*(?!\/\/|#)[^\s)\]},]/.test(text);

for (const name of FILES) {
  test(`folding ${name} at any line, into any room`, () => {
    const file = fileURLToPath(
      new URL(`../../end_to_end/mutants/${name}`, import.meta.url),
    );
    const source = Deno.readTextFileSync(file).split("\n");
    const functions = new Functions(file, source);
    const outlined = { lines: source, functions };
    for (
      const line of source.flatMap((text, i) => hasCode(text) ? i + 1 : [])
    ) {
      const mark: SourceMark = {
        file,
        line,
        kind: "crash",
        tone: "blamed",
        label: "",
      };
      const whole = functions.ownLines(functions.around(line)).filter((at) =>
        source[at - 1]
      );
      for (const room of [3, 7, 100]) {
        const [quote, ...others] = chooseQuotes([mark], [], {
          room,
          rowsOf: ({ lines }) => lines.length,
          sourceAt: () => outlined,
        }).shown;
        const shown = quote!.lines.map(({ at }) => at);
        assert(
          others.length === 0 && shown.includes(line) && shown.length <= room,
          `${line}: ${shown}`,
        );
        if (whole.length <= room) assertEquals(shown, whole);
        for (const [i, { at, fold }] of quote!.lines.slice(0, -1).entries()) {
          const gap = source.slice(at, shown[i + 1]! - 1);
          if (gap.some(hasCode)) assert(fold.endsWith("⋯"), `after line ${at}`);
        }
      }
    }
  });
}

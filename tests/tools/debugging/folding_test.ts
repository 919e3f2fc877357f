/** The lines of a replay that are folded. */
import { assertEquals } from "@std/assert";
import { Folding } from "../../../lib/tools/debugging/folding.ts";
import { upTo } from "../../support/explain/scripted_run.ts";
import { read, scriptOf } from "../../support/debugging/events.ts";

/** Adds a line for each of 40 inputs, and then reveals the last ones. */
function linesFor(blame: object, showsAll = false): string {
  const script = scriptOf(upTo(40).flatMap((op) => read(op)), {
    atMs: -1,
    operations: [],
    ...blame,
  });
  const lines: string[] = [];
  const folding = new Folding(
    script,
    (line) => lines.push(line.match(/\d+( lines)?/)![0]),
    { showsAll },
  );
  for (const [index, input] of script.inputs.entries()) {
    folding.moveTo(input);
    folding.add(String(index));
  }
  folding.reveal();
  return lines.join(" ");
}

const range = (from: number, to: number) => upTo(to + 1).slice(from).join(" ");

Deno.test("folding: a marked input, or the input before a marked output, is shown with its neighbours", () => {
  for (const m of [40, 41]) {
    assertEquals(
      linesFor({ messages: [m] }),
      `0 1 13 lines ${range(15, 22)} 5 lines ${range(28, 39)}`,
    );
  }
});

Deno.test("folding: --all folds nothing", () =>
  assertEquals(linesFor({}, true), range(0, 39)));

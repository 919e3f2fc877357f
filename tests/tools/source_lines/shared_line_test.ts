/** The call that has printed a line with several messages. */
import { assertEquals } from "@std/assert";
import type { ObservedProcess } from "../../../lib/tools/source_lines/observed_run.ts";
import { findSharedLinePrinter } from "../../../lib/tools/source_lines/shared_line.ts";
import { openSourceFiles } from "../../../lib/tools/source_lines/source_files.ts";
import { rejection } from "../../support/diagnosis/scripted_result.ts";

/**
 * Returns the file that is blamed for a line that starts with a "tell". Each
 * line of the repeat has the types of its messages, and the file that wrote it.
 */
function printerAmong(
  ...lines: [types: string, file: string][]
): string | undefined {
  const toMessage = (type: string) =>
    JSON.stringify({ src: "n0", dest: "n1", body: { type } });
  const texts = lines.map(([types]) =>
    types.split(" ").map(toMessage).join("")
  );
  const report = {
    stacks: lines.map(([, file]) => [{ file }, { file: "main" }]),
    writes: texts.map((text, i) => [i, `${text}\n`]),
  };
  const process = { node: "n0", report } as unknown as ObservedProcess;
  const [sent] = findSharedLinePrinter(
    rejection({ sharedLine: { count: 2, type: "tell" } }),
    { processes: [process], printed: texts.map((text) => ({ process, text })) },
    openSourceFiles(),
  );
  return sent?.stack.map(({ file }) => file).join();
}

Deno.test("a shared line is blamed on the call that has started such a line in the repeat", () => {
  assertEquals(
    printerAmong(["tell", "send"], ["ask tell", "ask"], ["tell ask", "retry"]),
    "retry",
  );
});

Deno.test("if a repeat has no shared line, the only call that writes the type is blamed", () => {
  assertEquals(printerAmong(["ask", "ask"], ["tell", "send"]), "send");
  assertEquals(printerAmong(["tell", "send"], ["tell", "retry"]), undefined);
  assertEquals(printerAmong(["ask", "ask"]), undefined);
});

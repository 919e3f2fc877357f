/** The threads and timers that the text of a program shows. */
import { assertEquals } from "@std/assert";
import { ProgramText } from "../../../lib/tools/source_lines/program_text.ts";
import { RunCounts } from "../../../lib/tools/source_lines/run_counts.ts";
import { findTasks } from "../../../lib/tools/source_lines/tasks.ts";
import { outlined } from "../../support/source/sources.ts";

/** Returns each task as its span and the line of its start. The lines in `setUp` ran only before the first request. */
function tasksOf(file: string, source: string, setUp: number[] = []): string[] {
  const sources = () => outlined(file, source);
  const lines = setUp.map((line) => ({ line, count: 1, lastMs: -1 }));
  const report = {
    runtime: "",
    stacks: [],
    writes: [],
    counts: [{ file, lines }],
  };
  const counts = new RunCounts(
    { processes: [{ node: "n0", report }] },
    sources,
  );
  return findTasks(new ProgramText([file], [], sources), counts).map((
    { code, start },
  ) => `${code.from}-${code.to}${start ? ` from ${start.from}` : ""}`);
}

Deno.test("tasks: a task is started as a thread, or else sleeps", () => {
  const source = `func main() {
\tgo gossip()
\tgo func() {
\t\tn.Send(a)
\t}()
\tidle()
}
func gossip() {
\ttime.Sleep(1)
}
func retry() {
\ttime.Sleep(1)
}
func idle() {
\tscan(os.Stdin)
}`;
  assertEquals(tasksOf("a.go", source), ["8-10 from 2", "3-5", "11-13"]);
});

Deno.test("tasks: a closure in a handler is a task without the rest of that handler", () => {
  const source = `function init() {
  peers = [];
  setTimeout(() => {
    send();
  }, 100);
}`;
  assertEquals(tasksOf("a.js", source), ["3-5"]);
});

Deno.test("tasks: a function that only creates a timer during the set-up is none", () => {
  const source = "func setUp() {\n\tticker = time.NewTicker(period)\n}";
  assertEquals(tasksOf("a.go", source), ["1-3"]);
  assertEquals(tasksOf("a.go", source, [2]), []);
});

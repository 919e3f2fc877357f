/**
 * Measures how the time for a failure's source lines grows with the size of the file.
 * Each shape runs at two sizes in turn, and the table has the shortest time of each.
 *
 * Usage: deno run -A bench/long_source.ts
 */
import { join } from "node:path";
import type { SourceMark } from "../lib/tools/diagnosis/story/story.ts";
import { ExcerptRenderer } from "../lib/tools/report/pages/excerpt_renderer.ts";
import { sourceRows } from "../lib/tools/report/story/source_rows.ts";
import { BRIEF } from "../lib/tools/report/story/style.ts";
import { readSources } from "../lib/tools/source/own_source.ts";
import { findUnusedReaperBlocks } from "../lib/tools/source_lines/never_ran.ts";
import { ProgramText } from "../lib/tools/source_lines/program_text.ts";
import { RunCounts } from "../lib/tools/source_lines/run_counts.ts";
import { openSourceFiles } from "../lib/tools/source_lines/source_files.ts";
import { findTasks } from "../lib/tools/source_lines/tasks.ts";
import { alignColumns } from "../lib/tools/util/columns.ts";

const [SMALL, LARGE] = [1500, 15_000];
const ROUNDS = 5;

interface Shape {
  name: string;
  file: string;
  start: string;
  /** The text that is repeated. */
  unit(index: number): string;
}

const SHAPES: readonly Shape[] = [
  {
    name: "one long function",
    file: "node.py",
    start: "def on_echo(x):",
    unit: (i) => `    x = abs(x + ${i})`,
  },
  {
    name: "many handlers",
    file: "node.js",
    start: "function main() {",
    unit: (i) => `  node.on("type${i}", () => sleep(${i}));`,
  },
  {
    name: "many namesakes",
    file: "node.go",
    start: "package main",
    unit: (i) => `func (t T${i}) run() {\n\tgo t.run()\n}`,
  },
  {
    name: "many branches",
    file: "node.py",
    start: 'for line in sys.stdin:\n  if t == "echo":\n    x()',
    unit: (i) => `  elif t == "t${i}":\n    x()`,
  },
  {
    name: "a long error check",
    file: "node.go",
    start: "func onEcho() {\n\tif err != nil {",
    unit: (i) => `\t\tx = ${i}`,
  },
  {
    name: "unclosed comments",
    file: "node.go",
    start: "func onEcho() {\n\tx = 1",
    unit: () => "/* x",
  },
];

/** Takes a file through all steps: the search for its functions, the code that never ran, the terminal and the report. */
async function layOut(file: string, lastLine: number): Promise<void> {
  const sources = openSourceFiles();
  const text = new ProgramText([file], ["echo"], sources);
  const whole = { file, from: 1, to: lastLine };
  text.handlersOf("echo", file);
  text.calleesOf(whole);
  text.withoutBranches(whole);
  const lines = Array.from({ length: lastLine }, (_, i) => (
    { line: i + 1, count: i % 5 === 4 ? 1 : 0 }
  ));
  const counts = [{ file, lines }];
  const report = { runtime: "", stacks: [], writes: [], counts };
  const run = { processes: [{ node: "n0", report }] };
  findTasks(text, new RunCounts(run, sources));
  findUnusedReaperBlocks(run, sources);
  const places: SourceMark[] = [
    { file, line: lastLine, kind: "sent", tone: "blamed", label: "Sent here" },
  ];
  const functions = [{ file, line: 1, lastLine }];
  const program = { bin: file, startedMs: Infinity };
  const read = readSources(places, program);
  sourceRows({ places, functions }, read, BRIEF);
  const quoted = readSources([...places, ...functions], program);
  await new ExcerptRenderer(quoted).render(places, functions);
}

async function measure(
  folder: string,
  { file, start, unit }: Shape,
  size: number,
): Promise<number> {
  const path = join(folder, file);
  const text = [start, ...Array.from({ length: size }, (_, i) => unit(i))]
    .join("\n");
  Deno.writeTextFileSync(path, text);
  const startMs = performance.now();
  await layOut(path, text.split("\n").length);
  return performance.now() - startMs;
}

const folder = Deno.realPathSync(Deno.makeTempDirSync());
try {
  const rows = [["shape", `${SMALL} times`, `${LARGE} times`, "ratio"]];
  for (const shape of SHAPES) {
    let [smallMs, largeMs] = [Infinity, Infinity];
    for (let round = 0; round < ROUNDS; round++) {
      smallMs = Math.min(smallMs, await measure(folder, shape, SMALL));
      largeMs = Math.min(largeMs, await measure(folder, shape, LARGE));
    }
    const times = [smallMs, largeMs].map((ms) => `${ms.toFixed(0)} ms`);
    rows.push([shape.name, ...times, (largeMs / smallMs).toFixed(1)]);
  }
  console.log(alignColumns(rows).join("\n"));
} finally {
  Deno.removeSync(folder, { recursive: true });
}

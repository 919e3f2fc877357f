/** Source files and marks in memory. */
import type { SourceMark } from "../../../lib/tools/diagnosis/story/story.ts";
import { Functions } from "../../../lib/tools/source/functions.ts";
import type { NoSource, Sources } from "../../../lib/tools/source/sources.ts";

export function outlined(file: string, text: string, mayDiffer = false) {
  const lines = text.split("\n");
  const functions = new Functions(file, lines);
  return { language: "text", lines, mayDiffer, functions };
}

export function sourcesOf(
  files: Record<string, ReturnType<typeof outlined> | NoSource>,
): Sources {
  return {
    files: new Map(Object.entries(files)),
    localFiles: new Set(),
    shortNames: new Map(),
  };
}

export function mark(
  line: number,
  fields: Partial<SourceMark> = {},
): SourceMark {
  const label = "Here";
  return {
    file: "node.py",
    line,
    kind: "crash",
    tone: "blamed",
    label,
    ...fields,
  };
}

/** Three functions, which start in lines 1, 7 and 12. */
export const PYTHON = `def first():
    a = 2
    log("three")
    b = 4
    c = 5

def second():
    d = 8
    e = 9
    f = 10

def third():
    g = 13`;

export const block = (line: number, lastLine: number, file = "node.py") => (
  { file, line, lastLine }
);

/**
 * Counts lines with `go tool cover`. Gyre reads the counters from memory, because
 * nodes are killed, and a goroutine that wrote them would change the run.
 */
import { Buffer } from "node:buffer";
import { join, sep } from "node:path";
import type { Source } from "../runtime.ts";
import { textOf } from "../shared/folders.ts";
import type { LineCounts, Memory } from "../shared/observer.ts";
import { runTool } from "../shared/toolchain.ts";
import { frameOf } from "./stacks.ts";

/** These 16 bytes mark the record of a file in memory. */
const MARK = Buffer.from("\xffGyre's counters", "latin1");
/** The offsets in a record. Each field starts with a pointer and a length. */
const RECORD = { file: 16, counts: 32, ranges: 56 };
/** The template with which `go list` prints the package, the folder and the name of each file. */
const FILES =
  '{{if not .Standard}}{{range .GoFiles}}{{$.ImportPath}}{{"\\t"}}{{$.Dir}}{{"\\t"}}{{.}}{{"\\n"}}{{end}}{{end}}';

/**
 * Returns the texts of the user's files with counters, by their paths. All lines keep their numbers.
 *
 * @param inputs The arguments of `go build` that name the program.
 * @throws {BuildFailure}
 */
export async function filesWithCounters(
  source: Source,
  inputs: readonly string[],
  env: Record<string, string>,
): Promise<Map<string, string>> {
  const list = await runTool(source, [
    "go",
    "list",
    "-buildvcs=false",
    "-deps",
    "-f",
    FILES,
    ...inputs,
  ], env);
  const files = new Map<string, string>();
  for (const row of list.split("\n").filter(Boolean)) {
    const [importPath, ...parts] = row.split("\t");
    const path = join(...parts);
    // Go's stacks have forward slashes on all systems.
    const file = path.replaceAll(sep, "/");
    if (!frameOf(`${importPath}.`, file, 0).isOwn) continue;
    // The counters of generated code have the lines of another file.
    if (/^\/\/line /m.test(textOf(path))) continue;
    const name = `_gyreCounters${files.size}`;
    const text = await runTool(source, [
      "go",
      "tool",
      "cover",
      "-mode=set",
      `-var=${name}`,
      path,
    ]);
    // The tool puts a line before a byte order mark, which Go allows only at the start.
    files.set(path, text.replace("\uFEFF", "") + recordOf(name, file));
  }
  return files;
}

/** Returns the code that describes a file's counters. Without its `init`, the linker would drop it. */
function recordOf(name: string, file: string): string {
  return `
var ${name}Record = struct {
	mark           [16]byte
	file           string
	counts, ranges []uint32
}{mark: [16]byte{${MARK.join()}}, file: ${JSON.stringify(file)}}

func init() {
	${name}Record.counts = ${name}.Count[:]
	${name}Record.ranges = ${name}.Pos[:]
}
`;
}

/** Returns `undefined` if the program has no counters. */
export function readCounters(memory: Memory): LineCounts[] | undefined {
  const image = memory.read(memory.start, memory.end - memory.start);
  const files: LineCounts[] = [];
  for (let at = -1; (at = image.indexOf(MARK, at + 1)) !== -1;) {
    const field = (offset: number, itemSize: number) => {
      const address = memory.start + at + offset;
      return memory.read(
        memory.word(address),
        memory.word(address + 8) * itemSize,
      );
    };
    const counts = field(RECORD.counts, 4);
    if (counts.length === 0) continue;
    files.push(
      linesOf(
        field(RECORD.file, 1).toString(),
        counts,
        field(RECORD.ranges, 4),
      ),
    );
  }
  return files.length > 0 ? files : undefined;
}

/** @param ranges For each counter: the first and last line in 4 bytes each, and their columns in 2 bytes each. */
function linesOf(file: string, counts: Buffer, ranges: Buffer): LineCounts {
  const texts = textOf(file).split("\n");
  const ran: number[] = [];
  const missed: number[] = [];
  for (let at = 0; at < counts.length; at += 4) {
    const range = ranges.subarray(3 * at);
    const [first, last] = [range.readUint32LE(0), range.readUint32LE(4)];
    const hasRun = counts.readUint32LE(at) > 0;
    const startsLine =
      range.readUint16LE(8) - 1 <= (texts[first - 1] ?? "").search(/\S/);
    for (
      let line = hasRun || startsLine ? first : first + 1;
      line <= last;
      line++
    ) {
      (hasRun ? ran : missed).push(line);
    }
  }
  return { file, ran, missed };
}

/**
 * Counts lines with `go tool cover`. Gyre reads the counters from memory,
 * because nodes are killed, and a goroutine that wrote them would change the
 * run.
 *
 * For each of the user's files, the build adds a record: a struct with a fixed
 * mark, the file's name, its counters and their line ranges.
 */
import { Buffer } from "node:buffer";
import { join, sep } from "node:path";
import type { Source } from "../runtime.ts";
import { textOf } from "../shared/folders.ts";
import type { LineCounts, Memory } from "../shared/observer.ts";
import { runTool } from "../shared/toolchain.ts";
import { findMarks, readImage } from "./image.ts";
import { frameOf } from "./stacks.ts";

/** These 16 bytes mark the record of a file in memory. */
const MARK = Buffer.from("\xffGyre's counters", "latin1");
/** The offsets in a record. Each field starts with a pointer and a length. */
const RECORD = { file: 16, counts: 32, ranges: 56 };
/** The offsets in the range of a counter's block, and the size of that range. */
const RANGE = { firstLine: 0, lastLine: 4, firstColumn: 8, size: 12 };
const COUNTER_BYTES = 4;
const POINTER_BYTES = 8;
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
    // The package and the file decide who owns a frame, so it needs no function or line.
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
    files.set(path, text.replace("\uFEFF", "") + declareRecord(name, file));
  }
  return files;
}

/**
 * Returns the code that describes a file's counters. The `init` function also
 * keeps the linker from dropping the record.
 */
function declareRecord(name: string, file: string): string {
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

/**
 * Reads the line counts of a stopped program. Returns `undefined` if it has no
 * counters.
 */
export function readCounters(memory: Memory): LineCounts[] | undefined {
  const files: LineCounts[] = [];
  for (const offset of findMarks(readImage(memory), MARK)) {
    const record = memory.start + offset;
    const counts = readSlice(memory, record + RECORD.counts, COUNTER_BYTES);
    if (counts.length === 0) continue; // the file's `init` has not run
    const file = readSlice(memory, record + RECORD.file, 1).toString();
    const ranges = readSlice(memory, record + RECORD.ranges, COUNTER_BYTES);
    files.push(countLines(file, counts, ranges));
  }
  return files.length > 0 ? files : undefined;
}

/**
 * Reads the contents of a slice or a string of Go, given the address of its
 * pointer and length.
 */
function readSlice(memory: Memory, address: number, itemBytes: number): Buffer {
  const length = memory.word(address + POINTER_BYTES);
  return memory.read(memory.word(address), length * itemBytes);
}

/** Sorts the lines of a file by whether their blocks ran. Each counter has one range. */
function countLines(file: string, counts: Buffer, ranges: Buffer): LineCounts {
  const texts = textOf(file).split("\n");
  const ran: number[] = [];
  const missed: number[] = [];
  for (let i = 0; i < counts.length / COUNTER_BYTES; i++) {
    const range = ranges.subarray(i * RANGE.size);
    const first = range.readUint32LE(RANGE.firstLine);
    const last = range.readUint32LE(RANGE.lastLine);
    const hasRun = counts.readUint32LE(i * COUNTER_BYTES) > 0;
    const indentation = (texts[first - 1] ?? "").search(/\S/);
    const charactersBefore = range.readUint16LE(RANGE.firstColumn) - 1;
    const startsLine = charactersBefore <= indentation;
    // The code before a missed block, such as its condition, may have run.
    const start = hasRun || startsLine ? first : first + 1;
    const lines = hasRun ? ran : missed;
    for (let line = start; line <= last; line++) lines.push(line);
  }
  return { file, ran, missed };
}

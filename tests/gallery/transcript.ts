/** Runs an entry's commands, and compares their output with the file beside it. */
import { assertEquals } from "@std/assert";
import { existsSync, readdirSync } from "node:fs";
import { dirname, extname, join, parse } from "node:path";
import { pathToFileURL } from "node:url";
import type { Outcome } from "../support/outcome.ts";
import { variable } from "../support/permissions.ts";
import type { Entry } from "./entry.ts";
import { newFolder } from "./folder.ts";
import { readableJson } from "./json.ts";
import { isQuoted } from "../support/quoted.ts";

/** A solution of the callback exercise, which entries may use instead of `node.cjs`. */
const EXERCISE_LIBRARY = "exercise.cjs";

/** The parts of the output that depend on the real clock, or on the length of the temporary folder's path. */
const VARYING: readonly [RegExp, string][] = [
  [/\d{8}T\d{6}\.\d{3}Z/g, "$TIME"],
  [/(?<=(\d s|passed|instead of \d+) in )[\d.]+ s/g, "$N s"],
  [/(?<=logged: at file:\S*)\n +(?=\S*:\d+$)/gm, ""],
];

/** Copies a node and its library to a new folder, and returns that. */
export function folderFor(
  entry: Pick<Entry, "name" | "path" | "isOldBuild">,
  source: string,
): string {
  const { name, path } = entry;
  const folder = newFolder();
  Deno.writeTextFileSync(join(folder, name), source, { mode: 0o755 });
  const usesExercise = source.includes(EXERCISE_LIBRARY);
  const library = usesExercise ? EXERCISE_LIBRARY : `node${extname(name)}`;
  const from = join(dirname(path), library);
  if (existsSync(from)) Deno.copyFileSync(from, join(folder, library));
  if (entry.isOldBuild) makeOld(folder, name);
  return folder;
}

/** Makes a folder's scripts look as if they were compiled before the last edit. */
function makeOld(folder: string, name: string): void {
  const built = new Date(Date.now() - 60_000);
  for (const file of readdirSync(folder)) {
    Deno.utimeSync(join(folder, file), built, built);
  }
  Deno.writeTextFileSync(join(folder, `${parse(name).name}.ts`), "");
}

/** Returns a command with all that it has printed. */
export function transcriptOf(
  args: readonly string[],
  { stdout, stderr, code }: Outcome,
  folder: string,
): string {
  // Apart from warnings, a run prints only its progress to stderr, which depends on the machine's speed.
  const hasProgress = args[0] !== "show" && stdout !== "";
  const notes = hasProgress ? stderr.replace(/^(?!gyre ).*\n/gm, "") : stderr;
  const masked = (text: string) =>
    VARYING.reduce((text, rule) => text.replace(...rule), text)
      .replaceAll(pathToFileURL(folder).href, "$DIR")
      .replaceAll(folder, "$DIR");
  const text = masked(notes) +
    (args.includes("--json") ? readableJson(stdout, masked) : masked(stdout));
  return `$ gyre ${args.join(" ")}\n${text}[exit code ${code}]\n`;
}

/** On Windows, paths have backslashes, commands have more quotes, and `store/latest` may be missing. */
function comparable(text: string): string {
  return Deno.build.os === "windows"
    ? text.replace(/\\+/g, "/").replace(/["']/g, "").replace(
      / store\/(latest|[\w-]+\/\$TIME)/g,
      "",
    )
    : text;
}

export function assertExpected({ path }: Entry, transcript: string): void {
  const file = `${path}.out`;
  if (variable("GYRE_UPDATE")) Deno.writeTextFileSync(file, transcript);
  assertEquals(
    comparable(transcript),
    comparable(existsSync(file) ? Deno.readTextFileSync(file) : ""),
    `the output differs from ${file}. GYRE_UPDATE=1 rewrites that file`,
  );
}

function excerptsOf(name: string, transcript: string): string[] {
  const excerpt = RegExp(`^  ${name}:.*(\\n[ \\d,×?>]+\\|.*)*`, "gm");
  return transcript.match(excerpt) ?? [];
}

/** Whether a transcript names or marks the line of the entry's bug. */
function marksBug({ name, bug }: Entry, transcript: string): boolean {
  if (bug === undefined) return false;
  const markedLine = RegExp(`^[ \\d,×?]+> +${bug.line} \\|`, "m");
  return RegExp(`${name}:${bug.line}\\b`).test(transcript) ||
    excerptsOf(name, transcript).some((text) => markedLine.test(text));
}

/** `GYRE_UPDATE` has no effect here, so that no line is lost by accident. */
export function assertBugNamed(entry: Entry, transcript: string): void {
  const { name, source, bug } = entry;
  if (bug === undefined) return;
  const isMarked = marksBug(entry, transcript);
  const isShown = excerptsOf(name, transcript).some((text) =>
    isQuoted(text, { source, line: bug.line })
  );
  const commentFor = (isNamed: boolean, isShown = false) =>
    isNamed ? "Bug" : isShown ? "Bug (quoted)" : "Bug (not named)";
  const found = commentFor(isMarked, isShown);
  assertEquals(
    found,
    commentFor(bug.isNamed, bug.isShown),
    `the output fits "${found}" at ${name}:${bug.line}`,
  );
}

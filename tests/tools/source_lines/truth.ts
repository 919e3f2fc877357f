/**
 * Checks lines against nodes that know their own. Such a node puts the number of the sending
 * line into the field `line` of its messages to other nodes, and marks lines with comments.
 */
import { assert, assertEquals } from "@std/assert";
import type {
  FileMargin,
  Margin,
  SourceLines,
} from "../../../lib/tools/diagnosis/analysis/source_lines.ts";
import type { LineCount } from "../../../lib/tools/languages/shared/observer.ts";
import type { Project } from "../../support/source_project.ts";

/** A short test in which a partition loses values. */
export const LOSSY =
  "test 3c --virtual-time --seed 1 --time-limit 2 --recovery-time 1 --node-count 3";

export function nodeFile(name: string): string {
  return Deno.readTextFileSync(new URL(`nodes/${name}`, import.meta.url));
}

/** Returns the numbers of the lines that end with a comment, such as "never". */
export function marked(source: string, comment: string): number[] {
  const lines = source.split("\n").flatMap((text, i) =>
    RegExp(`(//|#) ${comment}$`).test(text) ? i + 1 : []
  );
  assert(lines.length > 0, `no line is marked with ${comment}`);
  return lines;
}

/** Checks the lines whose comments give their counts, such as "// = 10". "// = ?" demands no count. */
export function assertTrueCounts(
  source: string,
  lines: readonly LineCount[],
): void {
  const counts = new Map(lines.map(({ line, count }) => [line, count]));
  const wrong = source.split("\n").flatMap((text, i) => {
    const [, expected] = /\/\/ = (\d+|\?)/.exec(text) ?? [];
    const found = String(counts.get(i + 1) ?? "?");
    return expected && expected !== found ? `${i + 1}: ${text}: ${found}` : [];
  });
  assertEquals(wrong, []);
}

export function linesOf(project: Project): SourceLines {
  return JSON.parse(project.read("store/latest/results.json")).lines;
}

/** Checks that the margin gives the lines with the comment "never" the count 0, in every node. */
export function assertNeverRan(project: Project, source: string): void {
  const margin: Margin =
    JSON.parse(project.read("store/latest/results.json")).diagnosis.story
      .margin;
  const [{ counts, elsewhere = {} }] = margin.files as [FileMargin];
  for (const line of marked(source, "never")) {
    assertEquals(
      [counts[line], elsewhere[line]],
      [0, undefined],
      `line ${line}`,
    );
  }
  const ran = linesOf(project).sent.flatMap(({ src, stack }) =>
    src === margin.node ? stack : []
  );
  assertEquals(ran.filter(({ line }) => counts[line!] === 0), []);
}

/**
 * Checks that the stack of each message with a `line` starts there.
 *
 * @param least The least number of different lines.
 */
export async function assertTrueSenders(
  project: Project,
  least: number,
): Promise<void> {
  const { fromOtherRun, lack } = linesOf(project);
  const file = fromOtherRun === "all" ? "repeat" : "messages";
  const { stdout } = await project.gyre(
    `show store/latest/${file}.jsonl --json`,
  );
  const messages = stdout.trim().split("\n").map((line) => JSON.parse(line))
    .filter(({ body }) => body?.line);
  for (const { body, sentBy } of messages) {
    assertEquals(
      sentBy?.[0].line,
      body.line,
      JSON.stringify({ body, sentBy, lack }),
    );
  }
  assert(new Set(messages.map(({ body }) => body.line)).size >= least, stdout);
}

/** Runs an entry's commands, and checks the properties of each run that they store. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { latestRun } from "../support/latest_run.ts";
import { auditClaims } from "./claims/audit.ts";
import { runsIn } from "./claims/run.ts";
import type { Entry } from "./entry.ts";
import { falseEvidence } from "./evidence.ts";
import { wrongFigures } from "./figures.ts";
import type { Gyre } from "./gyre.ts";
import { unclearPasses, unclearSearches } from "./passes.ts";
import type { Rendered } from "./render.ts";
import { readRun, type StoredRun } from "./stored_run.ts";
import { assertSuggestions } from "./suggestions.ts";
import { folderFor, transcriptOf } from "./transcript.ts";

export interface Played {
  /** One for each command. */
  transcripts: string[];
  runs: StoredRun[];
}

export async function play(gyre: Gyre, entry: Entry): Promise<Played> {
  const folder = folderFor(entry, entry.source);
  const played: Played = { transcripts: [], runs: [] };
  for (const args of entry.commands) {
    const outcome = await gyre.run(folder, withLatestTable(args, folder));
    played.transcripts.push(transcriptOf(args, outcome, folder));
    assertEquals(unclearSearches(args.join(" "), outcome.stdout), []);
    await assertSuggestions(gyre, folder, args, outcome.stdout);
    // A run of `gyre leaks` stores no messages.
    if (args[0] === "leaks") continue;
    // A table, a listing and a search without a failure have no run of their own.
    if (!/^Details: /m.test(outcome.stdout) || /^== /m.test(outcome.stdout)) {
      continue;
    }
    const shown = await gyre.run(folder, ["show", "--json"]);
    const run = readRun(latestRun(folder), outcome.stdout, shown.stdout);
    played.runs.push(run);
    await assertRoundTrip(gyre, folder, run, args.includes("--verbose"));
  }
  return played;
}

/** The terminal, a table and the report's first screen need nothing but the stored diagnosis and the source. */
async function assertRoundTrip(
  gyre: Gyre,
  folder: string,
  run: StoredRun,
  isVerbose: boolean,
): Promise<void> {
  const { printed, page, results } = run;
  const lines = printed.trimEnd().split("\n");
  const start = lines.findIndex((line) => /^(Kept \d|Details: )/.test(line));
  // The verdict may follow the commands.
  const end = lines.findLastIndex((line) =>
    /^Details: |^[A-Z][\w ]+: gyre /.test(line)
  );
  const { stdout, stderr } = await gyre.run(folder, [
    "render",
    join(latestRun(folder), "results.json"),
    isVerbose ? "--verbose" : "--brief",
    ...lines.slice(start, end + 1),
  ]);
  assertEquals(stderr, "");
  const rendered: Rendered = JSON.parse(stdout);
  // A search's statistics and the warning about an old build come before the verdict.
  const { terminal } = rendered;
  assertEquals(terminal, printed.trimEnd().slice(-terminal.length));
  const firstScreen = (html: string) =>
    /<div class="first">[^]+?<div class="commands">/.exec(html)![0];
  assertEquals(firstScreen(rendered.page), firstScreen(page));
  assertEquals(unclearPasses(run, rendered.others), []);
  if (!results.passed) {
    assertStringIncludes(rendered.table, `\n== 1\n${results.text.join("\n")}`);
  }
}

/** Replaces `$TIME.txt` with the name of the latest stored table. */
function withLatestTable(args: readonly string[], folder: string): string[] {
  const latest = () =>
    readdirSync(join(folder, "store", "tables")).sort().at(-1)!;
  return args.map((arg) => arg.replace("$TIME.txt", latest));
}

export function assertProperties({ runs }: Played): void {
  for (const run of runs) {
    const claimed = runsIn(run.directory);
    const errors = new Set([
      ...claimed.flatMap(auditClaims),
      ...wrongFigures(run).map((text) => `Wrong figure: ${text}`),
      ...falseEvidence(run, claimed[0]).map((text) =>
        `False evidence: ${text}`
      ),
    ]);
    assert(
      errors.size === 0,
      [run.results.command, ...errors, "", run.printed].join("\n"),
    );
  }
}

/** A node that passes after its repair had no other bug than the marked one. */
export async function assertRepaired(gyre: Gyre, entry: Entry): Promise<void> {
  if (!entry.bug?.repaired) return;
  const folder = folderFor(entry, entry.bug.repaired);
  const { code, stdout, stderr } = await gyre.run(folder, [
    ...entry.commands[0]!,
    "--json",
  ]);
  assertEquals(code, 0, `the repaired node fails: ${stderr}${stdout}`);
  // `--strict` would fail for these, but also for an entry's shorter test.
  for (const line of stdout.trimEnd().split("\n")) {
    const kinds = JSON.parse(line).reservations.map((
      { kind }: { kind: string },
    ) => kind);
    const signsOfBugs = ["stuck", "mistake", "service-leak"].filter((kind) =>
      kinds.includes(kind)
    );
    assertEquals(signsOfBugs, [], line);
  }
}

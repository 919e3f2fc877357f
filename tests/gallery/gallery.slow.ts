/** Checks all that users read about the gallery's nodes. */
import { assert, assertEquals } from "@std/assert";
import { WORKLOAD_NAMES } from "../../lib/testing/maelstrom/workloads.ts";
import { getOrInsert } from "../../lib/util/get_or_insert.ts";
import { seed } from "../support/form.ts";
import { test } from "../support/permissions.ts";
import {
  assertProperties,
  assertRepaired,
  play,
  type Played,
} from "./check_entry.ts";
import { reached } from "./claims/audit.ts";
import { KINDS_OF_ENTRIES } from "./claims/coverage.ts";
import { entriesIn, type Entry, withSeed } from "./entry.ts";
import { type Gyre, startGyre } from "./gyre.ts";
import { WANTED } from "./selection.ts";
import { hasMatched } from "./stored_run.ts";
import { assertBugNamed, assertExpected } from "./transcript.ts";

/** Counts the rows of 80 columns from the first line that matches to the end. */
function rowsFrom(pattern: RegExp, text: string): number {
  const start = text.search(pattern);
  if (start === -1) return 0;
  const lines = text.slice(start).trimEnd().split("\n");
  return lines.reduce(
    (rows, { length }) => rows + Math.max(1, Math.ceil(length / 80)),
    0,
  );
}

/** All tests share one process of Gyre, which outlives each of them. */
const SHARES_GYRE = { sanitizeOps: false, sanitizeResources: false };
let sharedGyre: Gyre | undefined;
const gyre = () => sharedGyre ??= startGyre();
Deno.test.afterAll(async () => await sharedGyre?.[Symbol.asyncDispose]());

const entries = entriesIn("entries");
const plays = new Map<Entry, Promise<Played>>();
/** The plays whose properties a test has checked. */
const checked = new Set<Played>();

/** Runs an entry's commands once, for all tests that need them. */
function playOnce(entry: Entry): Promise<Played> {
  return getOrInsert(plays, entry, () => play(gyre(), entry));
}

async function playAll(): Promise<Played[]> {
  const all: Played[] = [];
  for (const entry of entries) all.push(await playOnce(entry));
  return all;
}

for (const entry of entries) {
  test(`gallery: ${entry.name}`, SHARES_GYRE, async (t) => {
    const played = await playOnce(entry);
    await t.step("claims, figures and evidence", async () => {
      checked.add(played);
      assertProperties(played);
      if (seed !== 1) {
        assertProperties(await play(gyre(), withSeed(entry, seed)));
      }
    });
    assertExpected(entry, played.transcripts.join("\n"));
    assertBugNamed(entry, played.transcripts[0]!);
    await assertRepaired(gyre(), entry);
  });
}

test({
  name:
    "gallery: the last 24 rows have the conclusion, and nine times in ten all marked events",
  ...SHARES_GYRE,
  ignore: WANTED !== undefined,
  async fn() {
    const runs = (await playAll()).flatMap((played) => played.runs);
    const failures = runs.filter(({ results }) => !results.passed)
      .map(({ printed }) => printed);
    const scrollAway = (pattern: RegExp) =>
      failures.filter((printed) => rowsFrom(pattern, printed) > 24);
    assertEquals(scrollAway(/^( {2}expected|Cause:|Fix:)/m), []);
    // A cycle of locks needs two requests and four calls, each with its label.
    const tall = scrollAway(/^ {2}>.{7,10} \S+ → /m)
      .filter((printed) => !printed.includes("seem to wait for each other in"));
    assert(
      tall.length <= failures.length / 10,
      `${tall.length} of ${failures.length}`,
    );
  },
});

test({
  name:
    "gallery: each kind of claim, workload and checked sentence has an entry",
  ...SHARES_GYRE,
  ignore: WANTED !== undefined,
  async fn() {
    const missing = new Set<unknown>(WORKLOAD_NAMES);
    for (const played of await playAll()) {
      // This records the kinds and the sentences that it has checked.
      if (!checked.has(played)) assertProperties(played);
      for (const { results } of played.runs) missing.delete(results.workload);
    }
    assertEquals(
      [...missing],
      [],
      "Add a faulty node for each of these workloads to tests/gallery/entries/",
    );
    assertEquals(
      [
        ...KINDS_OF_ENTRIES.filter((kind) => !reached.has(kind)),
        ...[...hasMatched.keys()].filter((pattern) => !hasMatched.get(pattern)),
      ],
      [],
    );
  },
});

/** Runs each kind of command that the gallery suggests. It must keep its promise, and must notice if the program breaks. */
import { assert, assertEquals } from "@std/assert";
import { match, notEqual } from "node:assert/strict";
import { basename, dirname, join } from "node:path";
import { isFull } from "../support/form.ts";
import { entriesIn, type Entry } from "./entry.ts";
import { startGyre } from "./gyre.ts";
import { WANTED } from "./selection.ts";
import { suggestionsIn } from "./suggestions.ts";
import { folderFor } from "./transcript.ts";

interface Promised {
  /** The output of the command. */
  prints: RegExp;
  /** Flags that change how long a command looks in vain. */
  limit?: string[];
  /** Whether the short form, too, needs a real program for it. */
  needsProcess?: true;
}

const FEW_SEEDS = ["--seeds", "2"];
const ROOM_FOR_A_BUSY_MACHINE = ["--max-seconds", "600"];
const QUOTE = /^ +>? +\d+ \| /m;

const PROMISES: Record<string, Promised> = {
  "Repeat": { prints: /^Details: /m },
  "Look for a short run": { prints: /^Smallest failing run: /m },
  "Messages and logs": { prints: /^ *[>\s]*\d+\.\d+ s /m },
  "Debug": { prints: /^Started n\d+: /m, needsProcess: true },
  "Look for rare bugs": {
    prints: /^All 2 seeds passed|^Seed \d.* fails/m,
    limit: FEW_SEEDS,
  },
  "Look for leaks": {
    prints: /^No leak/m,
    limit: ROOM_FOR_A_BUSY_MACHINE,
    needsProcess: true,
  },
  "Test the replies": { prints: /^Valid: /m },
  "For the details": { prints: /^== /m },
  "For the notes on the rows that passed": { prints: /^== /m },
  "To run it again, and look for the lines of your code": { prints: QUOTE },
  "To search without added faults": {
    prints: /^Seed 1 passed/m,
    limit: ["--seed", "1"],
  },
  "With only partitions": { prints: /: 0 failed/, limit: FEW_SEEDS },
  "The node also fails with only partitions": { prints: /^Seed \d+ fails/m },
};

/** An entry's command that prints a kind of suggestion. */
interface Example {
  entry: Entry;
  typed: string[];
}

/** Entries of the simplest workloads run fastest, so they come first. */
function bySpeed(entries: readonly Entry[]): Entry[] {
  const isQuick = ({ name }: Entry) => /^(echo|ids|table|correct)_/.test(name);
  return [
    ...entries.filter(isQuick),
    ...entries.filter((one) => !isQuick(one)),
  ];
}

/** The short form prefers the scripts of `entries/`, which can run inside Gyre's process. */
function listCandidates(): Entry[] {
  const [programs, scripts] = [entriesIn("programs"), entriesIn("entries")];
  return isFull
    ? bySpeed([...programs, ...scripts])
    : [...bySpeed(scripts), ...bySpeed(programs)];
}

function usesStandIns({ name, path }: Entry): boolean {
  return !isFull && name.endsWith(".cjs") &&
    basename(dirname(path)) === "entries";
}

/** Returns the first example of each kind, from the expected outputs. */
function findExamples(): Map<string, Example> {
  const examples = new Map<string, Example>();
  for (const entry of listCandidates()) {
    const transcripts = Deno.readTextFileSync(`${entry.path}.out`)
      .split(/^\$ gyre .*/m).slice(1);
    for (const [index, typed] of entry.commands.entries()) {
      if (typed[0] === "show" || typed.includes("--json")) continue;
      for (const { kind } of suggestionsIn(transcripts[index]!, typed)) {
        if (usesStandIns(entry) && PROMISES[kind]?.needsProcess) continue;
        if (!examples.has(kind)) examples.set(kind, { entry, typed });
      }
    }
  }
  return examples;
}

Deno.test({
  name: "each kind of suggested command keeps its promise",
  ignore: WANTED !== undefined,
  async fn(t) {
    await using real = startGyre(false);
    await using withStandIns = startGyre(true);
    const examples = findExamples();
    assertEquals([...examples.keys()].sort(), Object.keys(PROMISES).sort());
    for (const [kind, { entry, typed }] of examples) {
      await t.step(`${kind}, in ${entry.name}`, async () => {
        const { prints, limit = [] } = PROMISES[kind]!;
        const gyre = usesStandIns(entry) ? withStandIns : real;
        const folder = folderFor(entry, entry.source);
        const { stdout: verdict } = await gyre.run(folder, typed);
        const suggestion = suggestionsIn(verdict, typed)
          .find((one) => one.kind === kind);
        assert(suggestion, verdict);
        const args = [...suggestion.args, ...limit];
        const { stdout, stderr } = await gyre.run(folder, args);
        match(stderr + stdout, prints);
        if (args[0] === "show") return;

        const broken = entry.name.endsWith(".py")
          ? '#!/usr/bin/env python3\nraise Exception("on purpose")\n'
          : '#!/usr/bin/env node\nthrow new Error("on purpose");\n';
        Deno.writeTextFileSync(join(folder, entry.name), broken);
        // The first process has cached the code of a module.
        await using fresh = startGyre(usesStandIns(entry));
        const after = await fresh.run(folder, suggestion.args);
        notEqual(after.code, 0);
        match(after.stderr + after.stdout, /on purpose/);
      });
    }
  },
});

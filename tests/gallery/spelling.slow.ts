/** The spelling of a node's messages changes neither the cause, nor the fix, nor the marked messages. */
import { endedRun } from "../support/verdict_lines.ts";
import { assert, assertEquals } from "@std/assert";
import type { Machine } from "../../lib/tools/process/machine.ts";
import type { TestOptions } from "../../lib/tools/runner/options.ts";
import type { TestResult } from "../../lib/tools/runner/result.ts";
import { TestRun } from "../../lib/tools/runner/run.ts";
import { Random } from "../../lib/util/random.ts";
import { byForm, everyNth, isFull, seed } from "../support/form.ts";
import { test } from "../support/permissions.ts";
import { testCommand } from "../support/test_command.ts";
import { failedClaims } from "./claims/check.ts";
import { entriesIn, type Entry } from "./entry.ts";
import {
  claimedRun,
  type Originals,
  recording,
  renamed,
  respellingMachine,
  respeltResult,
} from "./respelt_run.ts";
import { scriptMachine } from "./script_machine.ts";
import { WANTED } from "./selection.ts";
import {
  ADDITIONS,
  composed,
  FORMS,
  LAYOUTS,
  OPAQUE,
  type Sending,
} from "./spellings.ts";
import { inStores, STORE_SPELLINGS } from "./store_spellings.ts";
import { diagnose } from "../../lib/tools/diagnosis/diagnose.ts";

/** The number of random combinations for each entry. */
const COMBINATIONS = byForm(1, 10);
/** The short form tries single spellings only in runs with fewer messages, and shares them among the entries. */
const MANY_MESSAGES = byForm(300, Infinity);
/** Even a flood whose values are hidden ends within this many messages. */
const MAX_FLOOD = 70_000;
/** The runs of these entries are long, so the short form leaves them out. */
const LONG_RUNS =
  /^(flood_(?!of_errors)|hint_kafka|kafka_fails_late|txn_locks_cross\.)|never_unlocks/;
const RENAMED = "renamed nodes";
/** They are sorted like the usual ones, and some start like a client's. */
const NAMES = "ant cat cow dog eel fox gnu hen owl".split(" ");
const CLEAR = [RENAMED, ...Object.keys({ ...FORMS, ...ADDITIONS, ...LAYOUTS })];
/** In a run with few values of a set, these counters may look like the values. */
const LIKE_VALUES = ["vector clock", "counter for each link"];
const TYPE_NAMES = ["acks without _ok", "renamed types"];
/** By entry: the spellings that remove its only evidence, and so count as opaque. */
const HIDING: Record<string, string[]> = {
  // In a message that has no data, a text may look like encoded data.
  "counter_sends_map.cjs": ["id with the sender", "uuid"],
  // Without an `in_reply_to`, only its type shows that a message is a reply.
  "crash_at_reply_without_id.cjs": TYPE_NAMES,
  "crash_without_handler.cjs": TYPE_NAMES,
  // Only the client's own names tell a key and its value from other small numbers.
  "kv_acks_too_early.cjs": ["renamed fields"],
};
/** In a run with few additions, a counter may equal their amounts. */
const AMOUNTS =
  /(?<= lost)(, and no copy arrived in time|\. .* the missing \d+)\./;

/** By entry: a seed with which the spelling "counter" is most misleading. */
const HARD_SEEDS: Record<string, number> = {
  // The counters of the lost messages add up to the missing amount.
  "counter_shares_once.cjs": 10,
  // Two reads of a store differ only in their counters.
  "kafka_poll_skips.cjs": 11,
  // A node adds 0 to the null that it has read, which is no lost update.
  "counter_stores_null.cjs": 1410509334,
};

interface Claims {
  grade: string;
  messages: number;
  notes: string[];
  marks: string;
  /** The reports of the claims that are false, or have no check. */
  failed: string[];
}

/** Plays an entry, and returns a function that says what a spelling changes. */
async function trialOf({ name, path }: Entry, args: string[], seed: number) {
  // With any other seed, a counter may look like data by chance.
  const isVetted = [1, HARD_SEEDS[name]].includes(seed);
  const command = testCommand(
    args.slice(1, args.indexOf("--bin")).concat("--virtual-time"),
  );
  const usual = { ...command.options, bin: path, seed };
  const start = (options: TestOptions, machine: Machine) =>
    new TestRun(options, machine, { print() {} });

  function claimsOn(
    result: TestResult,
    options: TestOptions,
    originals?: Originals,
  ): Claims {
    const results = diagnose(endedRun(result, options, { ...command, args }));
    const { grade, counts, notes, marks } = results.diagnosis;
    return {
      failed: failedClaims(
        claimedRun(result, results, options.nodeIds, originals),
      ),
      grade: result.failure === "interrupted" ? "never ends" : grade,
      messages: counts.messages,
      notes: notes.filter(({ label }) => label).map(({ label, kind, text }) =>
        `${label} (${kind}): ${isVetted ? text : text.replace(AMOUNTS, "")}`
          .replace(/\{.*\}|"[^"]*"/g, "…")
          .replace(
            /\w+/g,
            (word) => usual.nodeIds[options.nodeIds.indexOf(word)] ?? word,
          )
      ),
      marks: marks.map(({ m, role }) => `${m} ${role}`).join(", "),
    };
  }

  const plain = await start(usual, scriptMachine()).run();
  const expected = claimsOn(plain, usual);
  const bodies = plain.messages
    .filter(({ src, dest }) =>
      [src, dest].every((id) => usual.nodeIds.includes(id))
    )
    .map(({ line }) => JSON.parse(line).body);
  const value =
    plain.findings.flatMap(({ values = [] }) => values).find((one) =>
      typeof one === "number"
    ) ?? 0;

  async function claimsWith(names: readonly string[]): Promise<Claims> {
    const isRenamed = names.includes(RENAMED);
    const nodeIds = usual.nodeIds.map((id, i) => isRenamed ? NAMES[i]! : id);
    const options = { ...usual, nodeIds };
    const setting = { random: new Random(seed, name), value, bodies };
    const originals: Originals = new Map();
    const spell = recording(composed(names, setting, nodeIds), originals);
    if (plain.outcome !== "unknown") {
      return claimsOn(
        respeltResult(isRenamed ? renamed(plain, nodeIds) : plain, spell),
        options,
        originals,
      );
    }
    let left = MAX_FLOOD;
    const run = start(
      options,
      respellingMachine(scriptMachine(), (sending: Sending) => {
        // A flood that Gyre misses would go on for minutes.
        if (--left === 0) run.abandon("interrupted");
        return spell(sending);
      }),
    );
    return claimsOn(await run.run(), options, originals);
  }

  const mayCoincide = !isVetted &&
    plain.messages.some(({ line }) => line.includes('"broadcast_ok"'));
  const mayHideValues = (spelling: string) =>
    spelling in OPAQUE || mayCoincide && LIKE_VALUES.includes(spelling) ||
    (HIDING[name] ?? []).includes(spelling);

  /** Sentences quote keys and values, so this has only their kinds, and the blamed call. */
  function causeWith(spell: ReturnType<typeof inStores>): string {
    const { notes, marks, failed } = claimsOn(
      respeltResult(plain, spell),
      usual,
    );
    assertEquals(failed, [], failed.join("\n"));
    const kinds = notes.map((text) => text.split(":")[0]);
    return [...kinds, marks.match(/\d+ access/)].join();
  }

  return {
    causeWith,
    isDecided: plain.outcome !== "unknown",
    messages: plain.messagesBetweenNodes,
    changesBy: async (names: readonly string[]) =>
      changes(
        expected,
        await claimsWith(names),
        names.some(mayHideValues),
      ),
  };
}

/**
 * With an opaque encoding, a cause or a fix may vanish, but no other may appear.
 * Of a circle, the count of its messages may remain.
 */
function changes(
  expected: Claims,
  actual: Claims,
  isOpaque: boolean,
): string[] {
  if (actual.failed.length > 0) {
    return actual.failed.map((text) => `  ${text}`);
  }
  const linesOf = (
    { grade, messages, notes, marks }: Claims,
  ) => [
    grade,
    ...notes.flatMap((text) => text.split(/ (?=Fix: )/)),
    ...isOpaque ? [] : [`${messages} messages`, `marks: ${marks}`],
  ];
  const [before, after] = [linesOf(expected), linesOf(actual)];
  const added = after.filter((one) => !before.includes(one));
  const hadCircle = before.some((one) => one.includes("(circle)"));
  const isFact = (one: string) =>
    one.startsWith("Seen") || hadCircle && one.startsWith("Hint (storm)");
  if (isOpaque && added.every(isFact)) return [];
  return [
    ...before.filter((one) => !after.includes(one)).map((one) => `  - ${one}`),
    ...added.map((one) => `  + ${one}`),
  ];
}

for (const [index, entry] of entriesIn("entries").entries()) {
  const args = entry.commands.find(([command]) => command === "test");
  // The other nodes send only messages whose form the workload dictates.
  if (!args || !/node\.(send|rpc|key)\(/.test(entry.source)) continue;
  // Raft's rules go by the names of the paper, and have their own tests of spellings.
  if (entry.name.startsWith("raft_")) continue;
  if (!isFull && LONG_RUNS.test(entry.name)) continue;
  let played: ReturnType<typeof trialOf> | undefined;
  const trial = () => played ??= trialOf(entry, args, seed);
  // `gallery.slow.ts` checks the cause of each entry. The rules share their ways to
  // read messages, so half of the entries are enough for the short form.
  const ignore = !isFull && WANTED === undefined && index % 2 === 1;
  test(`spelling doesn't matter: ${entry.name}`, { ignore }, async () => {
    const { messages, changesBy } = await trial();
    const random = new Random(seed, entry.name);
    const some = () => random.shuffle(CLEAR).slice(0, 2 + random.int(5));
    const alone = messages < MANY_MESSAGES
      ? everyNth(5, [...CLEAR, ...Object.keys(OPAQUE)], index)
      : [];
    const failed: string[][] = [];
    const report: string[] = [];
    for (
      let names of [
        ...alone.map((one) => [one]),
        ...Array.from({ length: COMBINATIONS }, some),
        [random.pick(Object.keys(OPAQUE)), ...some()],
      ]
    ) {
      const isKnown = failed.some((all) =>
        all.every((one) => names.includes(one))
      );
      if (isKnown || (await changesBy(names)).length === 0) continue;
      for (const name of names) {
        const fewer = names.filter((one) => one !== name);
        if ((await changesBy(fewer)).length > 0) names = fewer;
      }
      failed.push(names);
      report.push(
        `${entry.name} with ${names.join(" + ")}:`,
        ...await changesBy(names),
      );
    }
    assert(failed.length === 0, [`GYRE_SEED=${seed}`, ...report].join("\n"));
  });

  if (entry.source.includes("node.key(")) {
    test(
      `a store's spelling doesn't matter: ${entry.name}`,
      { ignore },
      async () => {
        const { causeWith, isDecided } = await trial();
        // The runner has recorded an endless loop with its original key.
        if (!isDecided) return;
        const expected = causeWith(inStores({}));
        const changed = everyNth(3, Object.entries(STORE_SPELLINGS), index)
          .filter(([, spelling]) => causeWith(inStores(spelling)) !== expected)
          .map(([name]) => name);
        assertEquals(changed, [], `GYRE_SEED=${seed}, ${expected}: ${changed}`);
      },
    );
  }

  const hardSeed = HARD_SEEDS[entry.name];
  if (hardSeed === undefined) continue;
  test(`a counter doesn't matter: ${entry.name} with seed ${hardSeed}`, async () => {
    const { changesBy } = await trialOf(entry, args, hardSeed);
    assertEquals(await changesBy(["counter"]), []);
  });
}

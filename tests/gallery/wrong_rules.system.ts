/** Plants wrong rules in a copy of Gyre, one at a time. Each must break a property, and not just change an expected file. */
import { assert, assertStringIncludes } from "@std/assert";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { outcome } from "../support/outcome.ts";
import { temporaryFolder } from "../support/permissions.ts";
import { root } from "../support/root.ts";
import { WANTED } from "./selection.ts";

/** The test of each property, and a part of its failures. */
const PROPERTIES = {
  spelling: ["spelling", ".cjs with "],
  figures: ["gallery", "Wrong figure: "],
  claims: ["gallery", "False claim: "],
  evidence: ["gallery", "False evidence: "],
} as const;

interface WrongRule {
  breaks: keyof typeof PROPERTIES;
  entry: string;
  /** A path in `lib/`. */
  file: string;
  change: [from: string, to: string];
}

const RULES: Record<string, WrongRule> = {
  "each message with an in_reply_to is a reply": {
    breaks: "spelling",
    entry: "counter_overwrites",
    file: "testing/causes/messages/linker.ts",
    change: ["isNonZeroId(body.in_reply_to)", "body.in_reply_to != null"],
  },
  "each id that starts with c is a client's": {
    breaks: "spelling",
    entry: "broadcast_gives_up",
    file: "testing/causes/messages/message.ts",
    change: [" && /^c\\d+$/.test(id)", ""],
  },
  "copies differ only in their ids": {
    breaks: "spelling",
    entry: "flood_forwards_copies",
    file: "testing/causes/messages/table.ts",
    change: ["type, this.payloadOf(message)]", "type, dataOf(message.body)]"],
  },
  "a value may be in any field": {
    breaks: "spelling",
    entry: "broadcast_gives_up",
    file: "testing/causes/detectors/missing_value.ts",
    change: [
      "= listCarriers(addition.value, table)",
      "= table.internal.filter(({ body: { msg_id, in_reply_to, ...data } }) => JSON.stringify(data).split(/\\W/).includes(`${addition.value}`))",
    ],
  },
  "messages are recorded after a flood has ended the run": {
    breaks: "figures",
    entry: "flood_never_remembers",
    file: "tools/runner/traffic.ts",
    change: ["if (this.#isRecordClosed) return;", ""],
  },
  "all missing values were acknowledged": {
    breaks: "figures",
    entry: "broadcast_keeps_unconfirmed",
    file: "tools/diagnosis/words/problem_words.ts",
    change: ["acknowledged.has(canonical(value))", "true"],
  },
  "a value's waits overlap": {
    breaks: "figures",
    entry: "broadcast_slow_batches",
    file: "testing/causes/messages/spread.ts",
    change: [
      "sentMs - reachedMs(src)",
      "sentMs - Math.min(...nodes.map(reachedMs))",
    ],
  },
  "a node got a value from its last sender": {
    breaks: "claims",
    entry: "broadcast_ignores_gossip",
    file: "testing/causes/detectors/carriers.ts",
    change: ["arrived.find(", "arrived.findLast("],
  },
  "a call belongs to its node's oldest request": {
    breaks: "claims",
    entry: "kafka_counter_goes_back",
    file: "tools/diagnosis/marks.ts",
    change: [
      "run.owners.get(message)",
      "run.history.find((one) => one.node === message.src && one.completedAt >= message.sentMs)",
    ],
  },
  "the first of two contradicting replies is blamed": {
    breaks: "claims",
    entry: "kafka_overwrites",
    file: "tools/diagnosis/story/arrows.ts",
    change: ["suspects?.length === 1", "suspects?.length"],
  },
  "each failing cas rests on an old read": {
    breaks: "claims",
    entry: "counter_never_unlocks",
    file: "testing/causes/detectors/repeats.ts",
    change: ["isStaleCas(copies, table) ?", "true ?"],
  },
  "a counter's read is found to have the expected sum": {
    breaks: "claims",
    entry: "counter_never_shares",
    file: "tools/diagnosis/expected/simple.ts",
    change: ["[[first, brief(result)]]", "[[first, brief(least)]]"],
  },
  "a malformed reply is also listed as a failed request": {
    breaks: "evidence",
    entry: "echo_wrong_field",
    file: "tools/diagnosis/words/problem_words.ts",
    change: ["type === rejections[0]?.type", "false"],
  },
  "each language gets the advice for Go": {
    breaks: "evidence",
    entry: "ids_rounded",
    file: "tools/diagnosis/notes.ts",
    change: [
      "runtimeAt(bin)?.advice?.[pitfall]",
      `"Reply in Maelstrom's Go library rounds large numbers."`,
    ],
  },
};

const copy = temporaryFolder();
for (
  const path of [
    "deno.json",
    "lib",
    "playground",
    "scripts",
    "tests/end_to_end/mutants",
    "tests/gallery",
    "tests/support",
    "vendor",
  ]
) {
  cpSync(new URL(path, root), join(copy, path), { recursive: true });
}

for (const [name, { breaks, entry, file, change }] of Object.entries(RULES)) {
  const title = `the property "${breaks}" fails if ${name}`;
  Deno.test(title, { ignore: WANTED !== undefined }, async () => {
    const [test, failure] = PROPERTIES[breaks];
    const path = join(copy, "lib", file);
    const source = Deno.readTextFileSync(path);
    assert(source.includes(change[0]), `${file} no longer has: ${change[0]}`);
    Deno.writeTextFileSync(path, source.replace(...change));
    const { stdout, stderr } = await outcome(
      [
        Deno.execPath(),
        "test",
        "-A",
        "--no-check",
        `tests/gallery/${test}.slow.ts`,
      ],
      {
        cwd: copy,
        env: { GYRE_ENTRY: entry, GYRE_SEED: "1", GYRE_FORM: "short" },
      },
    ).finally(() => Deno.writeTextFileSync(path, source));
    assertStringIncludes(stdout + stderr, failure);
  });
}

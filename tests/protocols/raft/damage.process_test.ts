/** Damage to a journal never becomes a wrong value. */
import { assert, assertEquals, assertThrows } from "@std/assert";
import { FileJournal } from "../../../lib/protocols/raft/file_journal.ts";
import { openJournalCopy } from "../../../lib/protocols/raft/journal_contents.ts";
import { seal } from "../../../lib/protocols/raft/journal_lines.ts";
import fc from "../../support/fast_check.ts";
import { byForm } from "../../support/form.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";
import { Cluster, NODE_IDS } from "./journals/cluster.ts";

const folder = temporaryFolder();
const DAMAGED = "the journal is damaged";
const LINE_BREAK = 10;

function recorded(name: string): Uint8Array {
  return Deno.readFileSync(
    new URL(`journals/format-4/${name}`, import.meta.url),
  );
}

function recordedLines(): string[] {
  return new TextDecoder().decode(recorded("n1")).trimEnd().split("\n");
}

function open(lines: readonly string[]) {
  return openJournalCopy(lines, "n1", NODE_IDS);
}

function linesOf(bytes: Uint8Array): readonly string[] {
  const path = `${folder}/n1`;
  Deno.writeFileSync(path, bytes);
  try {
    return new FileJournal(path).read();
  } finally {
    Deno.removeSync(path); // overwriting a file is much slower, as ext4 flushes it
  }
}

test("a journal with any one changed byte is refused as damaged", () => {
  const original = recorded("n1");
  assert(open(linesOf(original)).stored.log.snapshot.index > 0);
  for (const [at, byte] of original.entries()) {
    const flipped = byte ^ (1 << at % 8);
    // The start has the format's number, and the end has the last line break.
    const isNearAnEnd = at < 12 || at > original.length - 20;
    // This stride shares no factor with 8, so each bit has its turn.
    if (!isNearAnEnd && at % byForm(7, 1) !== 0) continue;
    const others = isNearAnEnd ? [0, LINE_BREAK, 32, 51, 53, 255] : [];
    for (const changed of [flipped, ...others]) {
      // A power cut may leave that, and no record is lost: see crash.process_test.ts.
      const lacksOnlyLineBreak = changed === 0 && at === original.length - 1;
      if (changed === byte || lacksOnlyLineBreak) continue;
      const lines = linesOf(original.with(at, changed));
      assertThrows(() => open(lines), Error, DAMAGED, `${changed} at ${at}`);
    }
  }
});

test("only the unfinished last line is dropped, wherever the write has stopped", () => {
  const original = recorded("n1");
  const complete = recordedLines().slice(0, -1);
  const start = original.lastIndexOf(LINE_BREAK, -2) + 1;
  for (let end = start; end < original.length - 1; end++) {
    assertEquals(linesOf(original.slice(0, end)), complete);
  }
  open(complete);
  assertEquals(linesOf(original.slice(0, -1)), recordedLines());
});

test("a missing, repeated or swapped line is damage too", () => {
  const [state, first, second, ...rest] = recordedLines() as [
    string,
    string,
    string,
  ];
  for (const middle of [[second], [first, first, second], [second, first]]) {
    assertThrows(() => open([state, ...middle, ...rest]), Error, DAMAGED);
  }
});

test("a newer format with a right checksum is not called damaged", () => {
  const lines = [seal({ format: 99 }).line, "in another notation"];
  assertThrows(() => open(lines), Error, "the journal has format 99");
});

test("with any byte of one journal changed, that node stays out, and the others give the right values", async () => {
  const acknowledged = JSON.parse(
    new TextDecoder().decode(recorded("acknowledged.json")),
  );
  const damage = fc.record({
    victim: fc.constantFrom(...NODE_IDS),
    place: fc.noBias(fc.nat()),
    mask: fc.integer({ min: 1, max: 255 }),
  });
  const property = fc.property(damage, async ({ victim, place, mask }) => {
    const directory = Deno.makeTempDirSync({ dir: folder });
    const damaged = recorded(victim);
    damaged[place % damaged.length]! ^= mask;
    for (const id of NODE_IDS) {
      const bytes = id === victim ? damaged : recorded(id);
      Deno.writeFileSync(`${directory}/${id}`, bytes);
    }
    const cluster = new Cluster(directory, 1000, true);
    cluster.start(...NODE_IDS);
    const others = NODE_IDS.filter((id) => id !== victim);
    for (const [index, key] of Object.keys(acknowledged).entries()) {
      const read = { type: "read", key };
      const { value } = await cluster.ask(others[index % 2]!, read);
      assertEquals(value, acknowledged[key]);
    }
    const refusal = await cluster.askOnce(victim, {
      type: "read",
      key: "key 0",
    });
    assertEquals(refusal["code"], 11);
    assert(`${refusal["text"]}`.includes(DAMAGED));
    assertEquals(Deno.readFileSync(`${directory}/${victim}`), damaged);

    Deno.renameSync(`${directory}/${victim}`, `${directory}/damaged`);
    const { value } = await cluster.ask(victim, { type: "read", key: "key 0" });
    assertEquals(value, acknowledged["key 0"]);
    cluster.kill(...NODE_IDS);
  });
  await fc.assert(property, { numRuns: byForm(5, 200) });
});

/** A crash or a power cut never makes a sound journal look damaged. */
import { assertEquals, assertThrows } from "@std/assert";
import { FileJournal } from "../../../lib/protocols/raft/file_journal.ts";
import fc from "../../support/fast_check.ts";
import { byForm } from "../../support/form.ts";
import { temporaryFolder } from "../../support/permissions.ts";
import {
  type Files,
  readFiles,
  withZeros,
  writeFiles,
} from "./journals/files.ts";
import { journalTest } from "./locking.ts";

const folder = temporaryFolder();

function newDirectory(files: Files = {}): string {
  const directory = Deno.makeTempDirSync({ dir: folder });
  writeFiles(directory, files);
  return directory;
}

/** The files and the lines of a journal, between two writes. */
interface Moment {
  files: Files;
  lines: string[];
}

interface Write {
  method: "append" | "replace";
  line: string;
  /** Whether a new process makes this write. */
  isAfterRestart: boolean;
}

/** Makes the writes, and returns the moments before, between and after them. */
function record(firstLine: string, writes: readonly Write[]): Moment[] {
  const directory = newDirectory();
  let journal = new FileJournal(`${directory}/n1`);
  journal.replace(firstLine);
  let lines = [firstLine];
  const moments = [{ files: readFiles(directory), lines }];
  for (const { method, line, isAfterRestart } of writes) {
    if (isAfterRestart) {
      journal.unlock();
      journal = new FileJournal(`${directory}/n1`);
    }
    journal[method](line);
    lines = method === "append" ? [...lines, line] : [line];
    moments.push({ files: readFiles(directory), lines });
  }
  journal.unlock();
  return moments;
}

/**
 * Returns the states in which a power cut may leave a note that was overwritten with
 * these versions, without a sync: any of them, a mix of two, a part, or zeros.
 */
function unsyncedStates(versions: readonly Uint8Array[]): Uint8Array[] {
  const [first, last] = [versions[0], versions.at(-1)];
  if (!first || !last) return [];
  const torn = [...last.keys()].flatMap((at) => [
    last.slice(0, at),
    withZeros(last, at),
    Uint8Array.of(...last.slice(0, at), ...first.slice(at)),
    Uint8Array.of(...first.slice(0, at), ...last.slice(at)),
  ]);
  return [...versions, ...torn];
}

/** Returns the states in which a power cut may leave the notes of the last moment. */
function statesOfNotes(moments: readonly Moment[]): Files[] {
  const names = Object.keys(moments.at(-1)!.files).filter((name) =>
    name !== "n1"
  );
  const states = names.flatMap((name) => {
    const lastRewrite = moments.findLastIndex(({ files }) => !files[name]);
    const versions = moments.slice(lastRewrite + 1)
      .map(({ files }) => files[name]!);
    return unsyncedStates(versions).map((bytes) => ({ [name]: bytes }));
  });
  return [{}, ...states];
}

/** Returns the states of the directory in which the last write may have stopped. */
function crashesInLastWrite(moments: readonly Moment[]): Moment[] {
  const [before, after] = moments.slice(-2) as [Moment, Moment];
  const [old, whole] = [before.files["n1"]!, after.files["n1"]!];
  const isAppend = after.lines.length > 1;
  const begun: Moment[] = [];
  for (let end = isAppend ? old.length : 0; end < whole.length; end++) {
    const hasRecord = isAppend && end === whole.length - 1;
    const { lines } = hasRecord ? after : before;
    for (const part of [whole.slice(0, end), withZeros(whole, end)]) {
      const files = isAppend ? { n1: part } : { n1: old, "n1.new": part };
      begun.push({ files, lines });
    }
  }
  const withNotes = (states: Moment[], notes: Files[]) =>
    states.flatMap(({ files, lines }) =>
      notes.map((note) => ({ files: { ...files, ...note }, lines }))
    );
  const synced = { files: { n1: whole }, lines: after.lines };
  return [
    ...withNotes(begun, statesOfNotes(moments.slice(0, -1))),
    ...withNotes([synced], statesOfNotes(moments)),
  ];
}

journalTest(
  "after a power cut at any moment, with a lost, stale or torn note, the journal has all lines that were synced",
  () => {
    // With so few lines, a rewrite often repeats an earlier first line.
    const line = fc.constantFrom('{"a":1}', '{"ä":{}}', `{"b":${10 ** 20}}`);
    const write = fc.record<Write>({
      method: fc.constantFrom("append", "append", "replace"),
      line,
      isAfterRestart: fc.boolean(),
    });
    const writes = fc.array(write, { minLength: 1, maxLength: 8 });
    const choices = fc.array(fc.noBias(fc.nat()), {
      minLength: 10,
      maxLength: 10,
    });
    const property = fc.property(
      line,
      writes,
      choices,
      (firstLine, writes, choices) => {
        const moments = record(firstLine, writes);
        const crashes = crashesInLastWrite(moments);
        const chosen = choices.map((n) => crashes[n % crashes.length]!);
        for (const { files, lines } of [...moments, ...chosen]) {
          const journal = new FileJournal(`${newDirectory(files)}/n1`);
          assertEquals(journal.read(), lines);
        }
      },
    );
    fc.assert(property, { numRuns: byForm(25, 1000) });
  },
);

journalTest("a note that is torn, or is another journal's, is ignored", () => {
  const noteAfter = (firstLine: string) => {
    const line = "long enough for a larger length";
    const writes = [{ method: "append", line, isAfterRestart: false } as const];
    const { n1: _, ...notes } = record(firstLine, writes).at(-1)!.files;
    return Object.entries(notes)[0]!;
  };
  const [name, own] = noteAfter("a");
  const [, foreign] = noteAfter("b");
  const n1 = new TextEncoder().encode("a\n");
  const readWith = (note: Uint8Array) =>
    new FileJournal(`${newDirectory({ n1, [name]: note })}/n1`).read();
  assertThrows(() => readWith(own), Error, "the journal is damaged");
  const nine = "9".charCodeAt(0);
  for (const note of [foreign, own.with(0, nine), own.slice(0, 2)]) {
    assertEquals(readWith(note), ["a"]);
  }
});

journalTest("a whole record is kept if only zeros follow it", () => {
  const n1 = new TextEncoder().encode('{"a":1}\n{"b":2}\0');
  const journal = new FileJournal(`${newDirectory({ n1 })}/n1`);
  assertEquals(journal.read(), ['{"a":1}', '{"b":2}']);
});

journalTest(
  "each unfinished write is kept and logged, but not by a reader",
  () => {
    const directory = newDirectory();
    const path = `${directory}/n1`;
    const logged: string[] = [];
    const log = (text: string) => logged.push(text);
    const journal = new FileJournal(path);
    journal.logTo(log);
    journal.replace("a");
    const rewrites = {
      "n1.dropped": () => journal.replace("a"),
      "n1.dropped.2": () => journal.setAside(log, "a"),
    };
    for (const [name, rewrite] of Object.entries(rewrites)) {
      const unfinished = `{"${name}`;
      Deno.writeTextFileSync(path, unfinished, { append: true });
      const before = readFiles(directory);
      assertEquals(journal.read(), ["a"]);
      assertEquals([readFiles(directory), logged], [before, []]);
      rewrite();
      assertEquals(Deno.readTextFileSync(`${directory}/${name}`), unfinished);
      assertEquals(logged.splice(0)[0]?.endsWith(`${directory}/${name}`), true);
    }
  },
);

journalTest("rewrites leave no files behind", () => {
  const writes = ["a", "b", "c"].flatMap((line, index): Write[] => [
    { method: "replace", line, isAfterRestart: index === 1 },
    { method: "append", line, isAfterRestart: false },
  ]);
  const { files } = record("first", writes.slice(0, -1)).at(-1)!;
  assertEquals(Object.keys(files), ["n1"]);
});

journalTest("a write fails if its length can't be noted", () => {
  const writes = [
    { method: "append", line: "b", isAfterRestart: false } as const,
  ];
  const { n1: _, ...notes } = record("a", writes).at(-1)!.files;
  const directory = newDirectory();
  const journal = new FileJournal(`${directory}/n1`);
  journal.replace("a");
  Deno.mkdirSync(`${directory}/${Object.keys(notes)[0]}`);
  assertThrows(() => journal.append("b"), Error, "n1.synced");
});

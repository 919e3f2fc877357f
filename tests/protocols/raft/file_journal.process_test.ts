import { existsSync } from "node:fs";
import { assertEquals, assertThrows } from "@std/assert";
import { FileJournal } from "../../../lib/protocols/raft/file_journal.ts";
import { test } from "../../support/permissions.ts";
import { journalTest } from "./locking.ts";

journalTest("file journal: `read` returns all complete lines", () => {
  const dir = Deno.makeTempDirSync();
  const path = `${dir}/n1`;
  const read = () => new FileJournal(path).read();
  assertEquals(read(), []);
  const journal = new FileJournal(path);
  journal.replace("ä");
  journal.append("b");
  assertEquals(read(), ["ä", "b"]);
  Deno.writeTextFileSync(path, '{"c', { append: true });
  assertEquals(read(), ["ä", "b"]);
  assertEquals(journal.read(), ["ä", "b"]);
  journal.replace("d");
  assertEquals(read(), ["d"]);
  assertEquals(existsSync(`${path}.new`), false);
  Deno.removeSync(dir, { recursive: true });
  assertThrows(() => journal.replace("e"), Error, `${path}.new`);
  assertThrows(() => journal.append("e"), Error, path);
});

journalTest(
  "file journal: once another process has written to it, writes fail and change nothing",
  () => {
    const dir = Deno.makeTempDirSync();
    const open = () => new FileJournal(`${dir}/n1`);
    const [first, second] = [open(), open()];
    first.replace("a");
    second.read();
    first.append("b");
    assertThrows(
      () => second.replace("a"),
      Error,
      "another process has written",
    );
    second.replace(second.read().join());
    assertThrows(() => first.append("c"), Error, "another process has written");
    assertThrows(
      () => first.replace("c"),
      Error,
      "another process has written",
    );
    assertEquals(open().read(), ["a,b"]);
    Deno.removeSync(dir, { recursive: true });
  },
);

test({
  name: "file journal: an unreadable journal is an error, not an empty journal",
  ignore: Deno.build.os === "windows", // which reports a missing file
  fn: () => {
    const file = Deno.makeTempFileSync();
    assertThrows(() => new FileJournal(`${file}/n1`).read(), Error, "ENOTDIR");
    Deno.removeSync(file);
  },
});

journalTest(
  "file journal: `setAside` logs the cluster and the last entry of each format",
  () => {
    const dir = Deno.makeTempDirSync();
    for (const format of [1, 2, 3, 4, 5]) {
      const clusters = new Set(["n1", "n2", "n3"].map((id) => {
        const recorded = `journals/format-${format}/${id}`;
        Deno.copyFileSync(new URL(recorded, import.meta.url), `${dir}/${id}`);
        let logged = "";
        new FileJournal(`${dir}/${id}`).setAside((text) => logged = text);
        return /\(cluster (\w+), last entry [1-9]\d*\) is set/.exec(logged)![1];
      }));
      assertEquals(clusters.size, 1);
      assertEquals(clusters.has("0"), format < 3);
    }
    Deno.removeSync(dir, { recursive: true });
  },
);

journalTest(
  "file journal: `setAside` keeps every copy, and logs its name",
  () => {
    const dir = Deno.makeTempDirSync();
    const logged: string[] = [];
    const names = ["n1.old", "n1.old.2", "n1.old.3"];
    for (const name of names) {
      const journal = new FileJournal(`${dir}/n1`);
      journal.replace(name);
      journal.setAside((text) => logged.push(text));
      journal.setAside((text) => logged.push(text)); // nothing is left to keep
      assertEquals(journal.read(), []);
    }
    for (const name of names) {
      assertEquals(new FileJournal(`${dir}/${name}`).read(), [name]);
    }
    assertEquals(logged.map((text) => text.split(/[\\/]/).at(-1)), names);
    Deno.removeSync(dir, { recursive: true });
  },
);

journalTest(
  "file journal: `setAside` keeps the old lines until the new one is written",
  () => {
    const dir = Deno.makeTempDirSync();
    const read = (name: string) => new FileJournal(`${dir}/${name}`).read();
    const journal = new FileJournal(`${dir}/n1`);
    journal.setAside(() => {}, "old");
    Deno.mkdirSync(`${dir}/n1.new`); // the next write fails
    assertThrows(() => journal.setAside(() => {}, "new"));
    assertEquals(read("n1"), ["old"]);
    Deno.removeSync(`${dir}/n1.new`);
    journal.setAside(() => {}, "new");
    assertEquals([read("n1"), read("n1.old.2")], [["new"], ["old"]]);
    Deno.removeSync(dir, { recursive: true });
  },
);

journalTest(
  "file journal: after its file is removed, only `replace` creates a new one",
  () => {
    const path = Deno.makeTempFileSync();
    const journal = new FileJournal(path);
    journal.replace("state");
    Deno.removeSync(path);
    assertThrows(() => journal.append("change"), Error, "has been removed");
    journal.replace("whole state");
    assertEquals(journal.read(), ["whole state"]);
    journal.setAside(() => {}); // is no loss
    journal.append("first");
    assertEquals(journal.read(), ["first"]);
    for (const file of [path, `${path}.old`, `${path}.lock`]) {
      Deno.removeSync(file);
    }
  },
);

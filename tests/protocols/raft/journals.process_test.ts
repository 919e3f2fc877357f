/** Journals of earlier and later versions: see journals/record.ts. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { FileJournal } from "../../../lib/protocols/raft/file_journal.ts";
import { summarizeJournal } from "../../../lib/protocols/raft/journal_contents.ts";
import { FORMAT } from "../../../lib/protocols/raft/journal_lines.ts";
import { linKv } from "../../../lib/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";
import { parseJson } from "../../../lib/util/json.ts";
import { journalTest } from "./locking.ts";
import { Cluster, NODE_IDS } from "./journals/cluster.ts";

const recorded = new URL("journals/", import.meta.url);

/** Copies recorded journals to a new directory. */
function copyJournals(format: string): string {
  const directory = Deno.makeTempDirSync({ prefix: "gyre-journals-" });
  for (const id of NODE_IDS) {
    Deno.copyFileSync(
      new URL(`${format}/${id}`, recorded),
      `${directory}/${id}`,
    );
  }
  return directory;
}

// Commits fc372aa, a57a86f and 2b1b3ab wrote the first three.
for (const version of [1, 2, 3, 4, 5]) {
  const format = `format-${version}`;
  journalTest(
    `journals of ${format}: all acknowledged writes can be read, and new ones are accepted`,
    async () => {
      const directory = copyJournals(format);
      const acknowledged: Record<string, number | bigint> = parseJson(
        Deno.readTextFileSync(
          new URL(`${format}/acknowledged.json`, recorded),
        ),
      );
      const read = async (cluster: Cluster) => {
        const values: Record<string, unknown> = {};
        for (const key of Object.keys(acknowledged)) {
          const id = NODE_IDS[Object.keys(values).length % 3]!;
          const { value } = await cluster.ask(id, { type: "read", key });
          values[key] = value;
        }
        return values;
      };
      const formatOf = (id: string) =>
        JSON.parse(new FileJournal(`${directory}/${id}`).read()[0]!).format ??
          1;
      assertEquals(NODE_IDS.map(formatOf), NODE_IDS.map(() => version));
      const cluster = new Cluster(directory, 1000, version >= 3);
      cluster.start(...NODE_IDS);
      assertEquals(await read(cluster), acknowledged);
      for (const id of NODE_IDS) {
        assertEquals(formatOf(id), FORMAT);
      }
      // The replaced entry of a former leader does not come back.
      const lost = await cluster.ask("n1", { type: "read", key: "lost" });
      assertEquals(lost["code"], 20);
      for (const id of NODE_IDS) {
        const [key, value] = [`key ${id.slice(1)}`, -1];
        await cluster.ask(id, { type: "write", key, value });
        acknowledged[key] = value;
      }
      cluster.kill(...NODE_IDS);
      cluster.start(...NODE_IDS);
      assertEquals(await read(cluster), acknowledged);
      cluster.kill(...NODE_IDS);
      Deno.removeSync(directory, { recursive: true });
    },
  );
}

journalTest(
  "an older journal stays whole if its rewrite fails, or was cut short before",
  async () => {
    const directory = copyJournals("format-2");
    const path = `${directory}/n1`;
    const before = Deno.readTextFileSync(path);
    Deno.mkdirSync(`${path}.new`); // the rewrite fails
    const test = new TestNode((node) =>
      linKv(node, { journal: () => new FileJournal(path) })
    );
    await test.advance(500);
    assertEquals(Deno.readTextFileSync(path), before);
    Deno.removeSync(`${path}.new`);
    Deno.writeTextFileSync(`${path}.new`, '{"format":4,"sta');
    const summary = summarizeJournal(new FileJournal(path));
    await test.advance(600);
    assertStringIncludes(Deno.readTextFileSync(path), `{"format":${FORMAT},`);
    assertEquals(summarizeJournal(new FileJournal(path)), summary);
    await test.node.close();
    Deno.removeSync(directory, { recursive: true });
  },
);

journalTest(
  "a journal of a newer format is refused and not changed",
  async () => {
    const path = Deno.makeTempFileSync({ prefix: "gyre-journal-" });
    const lines = '{"format":99,"node":{"id":"n1"}}\nin another notation\n';
    Deno.writeTextFileSync(path, lines);
    const test = new TestNode((node) =>
      linKv(node, { journal: () => new FileJournal(path) })
    );
    await test.deliver({
      src: "c1",
      body: { type: "read", key: 1, msg_id: 1 },
    });
    await test.advance(5000);
    assertEquals(test.sent().at(-1)?.body.code, 11);
    const errors = test.logged.filter(([level]) => level === "error");
    assertEquals(errors.length, 1);
    assertStringIncludes(
      errors[0]![1],
      `the journal has format 99, but this version reads only formats up to ${FORMAT}: use the version that wrote it, or a new journal in a new cluster`,
    );
    assertEquals(Deno.readTextFileSync(path), lines);
    Deno.removeSync(path);
  },
);

journalTest(
  "a journal that ends within its first line is refused and not changed",
  async () => {
    const directory = copyJournals("format-3");
    const path = `${directory}/n1`;
    Deno.truncateSync(path, 300);
    const before = Deno.readTextFileSync(path);
    const test = new TestNode((node) =>
      linKv(node, { journal: () => new FileJournal(path) })
    );
    await test.advance(1000);
    assertStringIncludes(`${test.logged}`, "damaged, as line 1 is not");
    assertEquals(Deno.readTextFileSync(path), before);
    Deno.removeSync(directory, { recursive: true });
  },
);

journalTest("an outdated journal is set aside, not overwritten", async () => {
  const directory = copyJournals("format-2");
  const path = `${directory}/n1`;
  const before = Deno.readTextFileSync(path);
  const test = new TestNode(
    (node) => linKv(node, { journal: () => new FileJournal(path) }),
    { init: false },
  );
  const init = { type: "init", msg_id: 1, node_id: "n1", node_ids: NODE_IDS };
  await test.deliver({ src: "c0", body: { ...init, journal_outdated: true } });
  await test.advance(1000);
  assertEquals(Deno.readTextFileSync(`${path}.old`), before);
  Deno.removeSync(directory, { recursive: true });
});

/** A journal that has lost its end never gives an old value. */
import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { fileURLToPath } from "node:url";
import { FileJournal } from "../../../lib/protocols/raft/file_journal.ts";
import { openJournalCopy } from "../../../lib/protocols/raft/journal_contents.ts";
import fc from "../../support/fast_check.ts";
import { byForm, everyNth } from "../../support/form.ts";
import { temporaryFolder } from "../../support/permissions.ts";
import { Cluster, NODE_IDS } from "./journals/cluster.ts";
import { readFiles, withZeros, writeFiles } from "./journals/files.ts";
import { journalTest } from "./locking.ts";

const folder = temporaryFolder();
const DAMAGED = "the journal is damaged";
const LINE_BREAK = 10;
const READ = { type: "read", key: "x" };
/** Long enough for an election, and for a request to fail without one. */
const PATIENCE_MS = 2500;

/** A cluster whose clients write 1, 2, 3 and so on to the key `x`. */
class Counter {
  readonly directory = Deno.makeTempDirSync({ dir: folder });
  readonly cluster: Cluster;
  acknowledged = 0;

  /** Starts all nodes. */
  constructor(nodeIds: string[]) {
    this.cluster = new Cluster(this.directory, 0, true, nodeIds);
    this.cluster.start(...nodeIds);
  }

  async write(id: string, times: number): Promise<void> {
    for (let i = 0; i < times; i++) {
      const write = { type: "write", key: "x", value: ++this.acknowledged };
      assertEquals((await this.cluster.ask(id, write)).type, "write_ok");
    }
  }

  async read(id: string): Promise<unknown> {
    return (await this.cluster.ask(id, READ))["value"];
  }

  /** Changes the journal of a stopped node. */
  damage(id: string, change: (bytes: Uint8Array) => Uint8Array): void {
    const path = `${this.directory}/${id}`;
    Deno.writeFileSync(path, change(Deno.readFileSync(path)));
  }

  /** Starts a node, checks that it stays out and changes no file, and returns its reason. */
  async assertStaysOut(id: string): Promise<string> {
    const ownFiles = () =>
      Object.entries(readFiles(this.directory))
        .filter(([name]) => name.startsWith(id));
    const before = ownFiles();
    this.cluster.logged.length = 0;
    this.cluster.start(id);
    const reply = await this.cluster.askFor(PATIENCE_MS, id, READ);
    assertEquals(reply?.["code"], 11);
    assertStringIncludes(this.cluster.logged.join(), DAMAGED);
    assertEquals(ownFiles(), before);
    return `${reply?.["text"]}`;
  }
}

/** Returns a stopped cluster of one node, which has acknowledged the values 1 to 4. */
async function stoppedNode(): Promise<Counter> {
  const counter = new Counter(["n1"]);
  await counter.write("n1", 4);
  counter.cluster.kill("n1");
  return counter;
}

/** Returns the offset of the last `count` lines. */
function startOfLastLines(bytes: Uint8Array, count: number): number {
  const breaks = [...bytes.keys()].filter((at) => bytes[at] === LINE_BREAK);
  return breaks.at(-count - 1)! + 1;
}

function withoutLastLine(bytes: Uint8Array): Uint8Array {
  return bytes.slice(0, startOfLastLines(bytes, 1));
}

journalTest(
  "a lone node whose last records are zeroed stays out, and gives both lengths",
  async () => {
    const counter = await stoppedNode();
    const whole = readFiles(counter.directory)["n1"]!;
    const start = startOfLastLines(whole, 3);
    counter.damage("n1", (bytes) => withZeros(bytes, start));
    assertStringIncludes(
      await counter.assertStaysOut("n1"),
      `end after ${start} bytes, although ${whole.length} bytes had been synced`,
    );
  },
);

journalTest(
  "once the note that the error names is removed, the node continues, and logs and keeps what it drops",
  async () => {
    const counter = await stoppedNode();
    const whole = readFiles(counter.directory)["n1"]!;
    const start = startOfLastLines(whole, 1) + 10;
    counter.damage("n1", (bytes) => withZeros(bytes, start));
    const reason = await counter.assertStaysOut("n1");
    Deno.removeSync(/, remove (.+)$/.exec(reason)![1]!);
    assertEquals(await counter.read("n1"), 3);
    const dropped = withZeros(whole, start).slice(start - 10);
    assertEquals(readFiles(counter.directory)["n1.dropped"], dropped);
    assertStringIncludes(
      counter.cluster.logged.at(-1)!,
      `its last ${dropped.length} bytes, from offset ${
        start - 10
      }, are dropped and kept in ${counter.directory}/n1.dropped`,
    );
  },
);

journalTest("an emptied journal is damaged, even without a note", async () => {
  const counter = await stoppedNode();
  for (const name of Object.keys(readFiles(counter.directory))) {
    Deno.removeSync(`${counter.directory}/${name}`);
  }
  Deno.writeTextFileSync(`${counter.directory}/n1`, "");
  assertStringIncludes(await counter.assertStaysOut("n1"), "n1 is empty");
});

journalTest(
  "a node with a cut journal can't make another give up a write, and rejoins once the file is moved away",
  async () => {
    const counter = new Counter(NODE_IDS);
    const { cluster, directory } = counter;
    await counter.write("n1", 1);
    cluster.kill("n3");
    await counter.write("n1", 1); // only n1 and n2 have this
    cluster.kill("n1", "n2");
    counter.damage("n2", withoutLastLine);
    cluster.start("n3");
    await counter.assertStaysOut("n2");
    cluster.start("n1");
    assertEquals([await counter.read("n1"), await counter.read("n3")], [2, 2]);
    Deno.renameSync(`${directory}/n2`, `${directory}/damaged`);
    assertEquals(await counter.read("n2"), 2);
  },
);

for (const kind of ["journal", "directory"]) {
  journalTest(
    `a copy of a stopped node's ${kind} can be restored, repeatedly`,
    async () => {
      const counter = await stoppedNode();
      const { cluster, directory } = counter;
      const files = readFiles(directory);
      const backup = kind === "journal" ? { n1: files["n1"]! } : files;
      // Each round starts from the same state, and writes less than the one before.
      for (const writes of [3, 1, 0]) {
        cluster.start("n1");
        assertEquals(await counter.read("n1"), 4);
        await counter.write("n1", writes);
        cluster.kill("n1");
        writeFiles(directory, backup);
      }
      assertEquals(cluster.logged, []);
    },
  );
}

const WAYS_TO_LEAVE: Record<string, (path: string) => void> = {
  "set aside": (path) => new FileJournal(path).setAside(() => {}),
  "set aside for a successor": (path) =>
    new FileJournal(path).setAside(() => {}, "successor"),
  "moved away": (path) => Deno.renameSync(path, `${path}.old`),
};
for (const [way, leave] of Object.entries(WAYS_TO_LEAVE)) {
  journalTest(
    `a journal that was ${way} opens when it is renamed back, and a cut is still noticed`,
    () => {
      const path = `${Deno.makeTempDirSync({ dir: folder })}/n1`;
      const write = (...lines: string[]) => {
        const journal = new FileJournal(path);
        journal.replace(lines[0]!);
        for (const line of lines.slice(1)) journal.append(line);
      };
      write("old", "1");
      leave(path);
      write("new", "1", "2");
      Deno.renameSync(`${path}.old`, path);
      assertEquals(new FileJournal(path).read(), ["old", "1"]);
      Deno.truncateSync(path, "old\n".length);
      assertThrows(() => new FileJournal(path).read(), Error, DAMAGED);
    },
  );

  journalTest(
    `the note of a journal that was ${way} doesn't count for a new one with the same first line`,
    () => {
      const path = `${Deno.makeTempDirSync({ dir: folder })}/n1`;
      const old = new FileJournal(path);
      old.replace("first");
      old.append("1");
      leave(path);
      new FileJournal(path).replace("first");
      assertEquals(new FileJournal(path).read(), ["first"]);
    },
  );
}

journalTest(
  "a recorded journal is damaged wherever it is cut, or ends in zeros",
  () => {
    const recorded = new URL("journals/format-5", import.meta.url);
    const { n1: whole, ...others } = readFiles(fileURLToPath(recorded));
    const directory = Deno.makeTempDirSync({ dir: folder });
    writeFiles(directory, others);
    const open = (n1: Uint8Array) => {
      writeFiles(directory, { n1 });
      try {
        const lines = new FileJournal(`${directory}/n1`).read();
        return openJournalCopy(lines, "n1", NODE_IDS);
      } finally {
        Deno.removeSync(`${directory}/n1`);
      }
    };
    open(whole!);
    const isNearLineBreak = (at: number) =>
      whole!.subarray(Math.max(0, at - 1), at + 2).includes(LINE_BREAK);
    const offsets = [...whole!.keys()];
    for (
      const at of [...everyNth(20, offsets), ...offsets.filter(isNearLineBreak)]
    ) {
      assertThrows(
        () => open(whole!.slice(0, at)),
        Error,
        DAMAGED,
        `cut at ${at}`,
      );
      assertThrows(
        () => open(withZeros(whole!, at)),
        Error,
        DAMAGED,
        `zeros at ${at}`,
      );
    }
  },
);

journalTest(
  "after any cut or any run of zeros in one journal of a stopped cluster, no node gives an old value",
  async () => {
    const runs = fc.record({
      nodeIds: fc.constantFrom(["n1"], NODE_IDS),
      // The numbers of writes between restarts. Every 20 entries cause a snapshot.
      rounds: fc.array(fc.integer({ min: 1, max: 25 }), {
        minLength: 1,
        maxLength: 3,
      }),
      victim: fc.nat(),
      // Damage near the end is the hardest to notice.
      distanceFromEnd: fc.oneof(fc.nat(400), fc.noBias(fc.nat())),
      zeros: fc.option(fc.oneof(fc.constant(Infinity), fc.nat(300)), {
        freq: 2,
      }),
    });
    const property = fc.property(runs, async (run) => {
      const { nodeIds, rounds, distanceFromEnd, zeros } = run;
      const counter = new Counter(nodeIds);
      const { cluster } = counter;
      for (const writes of rounds) {
        await counter.write("n1", writes);
        cluster.kill(...nodeIds);
        cluster.start(...nodeIds);
      }
      // The last write is on as few nodes as possible, and the victim is one of them.
      const turn = run.victim % nodeIds.length;
      const [victim, witness, laggard] = [
        ...nodeIds.slice(turn),
        ...nodeIds.slice(0, turn),
      ] as [string, string?, string?];
      await counter.write(victim, rounds[0]!);
      if (laggard) cluster.kill(laggard);
      await counter.write(victim, 1);
      cluster.kill(...nodeIds);

      counter.damage(victim, (bytes) => {
        // A journal that lacks only its last line break has lost nothing.
        const start = bytes.length - 2 - distanceFromEnd % (bytes.length - 1);
        return zeros === null
          ? bytes.slice(0, start)
          : withZeros(bytes, start, start + 1 + zeros);
      });
      if (laggard) cluster.start(laggard);
      await counter.assertStaysOut(victim);
      if (witness && laggard) {
        cluster.start(witness);
        assertEquals(await counter.read(laggard), counter.acknowledged);
        assertEquals(await counter.read(witness), counter.acknowledged);
      }
      cluster.kill(...nodeIds);
    });
    await fc.assert(property, { numRuns: byForm(6, 300) });
  },
);

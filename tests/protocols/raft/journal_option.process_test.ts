/** `--journal DIR`: the state of nodes after they were killed and restarted. */
import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { resolve } from "node:path";
import { UsageError } from "../../../lib/util/command_line.ts";
import { SUBCOMMANDS } from "../../../lib/commands/nodes.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";
import { outcome } from "../../support/outcome.ts";
import {
  type Json,
  linesOf,
  nodeJs,
  NodeProcess,
} from "../../support/node_process.ts";
import { root } from "../../support/root.ts";
import { test, variable } from "../../support/permissions.ts";
import { journalTest } from "./locking.ts";

const TIMEOUTS = {
  "election-timeout": "400",
  heartbeat: "50",
  "request-timeout": "2000",
};
const NODE_IDS = ["n1", "n2", "n3"];
/** `main.ts` gets the permission to use files; the binary has it. */
const program = variable("GYRE_BIN") ? [] : ["main.ts"];

function temporary(): string {
  return Deno.makeTempDirSync({ prefix: "gyre-journal-" });
}

/** Returns the names in a directory, without those of locks and notes. */
function journalsOf(directory: string): string[] {
  return [...Deno.readDirSync(directory)].map(({ name }) => name)
    .filter((name) => !/\.(lock|synced)/.test(name)).sort();
}

/** Processes of `gyre lin-kv` that share a directory, and the network between them. */
class Processes {
  readonly #directory: string;
  #nodes = new Map<string, NodeProcess>();
  readonly #replies = new Map<number, PromiseWithResolvers<Json>>();
  #messageId = 0; // numbered like Maelstrom's messages
  #msgId = 0;

  constructor(directory: string) {
    this.#directory = directory;
  }

  async start(): Promise<void> {
    for (const id of NODE_IDS) {
      const options = ["--journal", this.#directory, "--log-level", "error"];
      const node = new NodeProcess(...program, "lin-kv", ...options);
      this.#nodes.set(id, node);
      this.#carry(node);
    }
    const replies = await Promise.all(
      NODE_IDS.map((id) =>
        this.ask(id, { type: "init", node_id: id, node_ids: NODE_IDS })
      ),
    );
    assertEquals(
      replies.map(({ type }) => type),
      NODE_IDS.map(() => "init_ok"),
    );
  }

  /** Kills all nodes at once; returns what they have logged. */
  async kill(): Promise<string> {
    const nodes = [...this.#nodes.values()];
    this.#nodes = new Map();
    for (const node of nodes) node.child.kill("SIGKILL");
    const ends = await Promise.all(nodes.map((node) => node.finished()));
    return ends.map(({ stderr }) => stderr).join("");
  }

  /** Repeats a request until the reply is not a temporary error. */
  async ask(id: string, body: Json): Promise<Json> {
    for (;;) {
      const msg_id = ++this.#msgId;
      const reply = Promise.withResolvers<Json>();
      this.#replies.set(msg_id, reply);
      await this.#send("c1", id, { ...body, msg_id });
      const { code, ...rest } = await reply.promise;
      if (code !== 0 && code !== 11) return { ...rest, code };
    }
  }

  async #carry(node: NodeProcess): Promise<void> {
    try {
      for (;;) {
        const { src, dest, body } = await node.next();
        if (dest === "c1") this.#replies.get(body.in_reply_to)?.resolve(body);
        else await this.#send(src, dest, body);
      }
    } catch { /* killed */ }
  }

  async #send(src: string, dest: string, body: Json): Promise<void> {
    const line = JSON.stringify({ id: this.#messageId++, src, dest, body });
    await this.#nodes.get(dest)?.write(`${line}\n`).catch(() => {});
  }
}

journalTest(
  "lin-kv --journal: acknowledged writes survive killing all nodes at once",
  async () => {
    const directory = temporary();
    const processes = new Processes(`${directory}/not/there/yet`);
    for (let round = 0; round < 3; round++) {
      await processes.start();
      for (const key of NODE_IDS) {
        if (round > 0) {
          const { value } = await processes.ask(key, { type: "read", key });
          assertEquals(value, round - 1);
        }
        const { type } = await processes.ask(key, {
          ...{ type: "write", key, value: round },
        });
        assertEquals(type, "write_ok");
      }
      assertEquals(await processes.kill(), "");
    }
    assertEquals(journalsOf(`${directory}/not/there/yet`), NODE_IDS);
    Deno.removeSync(directory, { recursive: true });
  },
);

test({
  name:
    "--journal without file permissions prints one line that says how to grant them",
  ignore: program.length === 0 || nodeJs !== undefined,
  fn: async () => {
    const nowhere = resolve("/nowhere");
    const journal = ["--journal", nowhere];
    const { code, stderr } = await outcome(
      [Deno.execPath(), "run", "--no-prompt", "main.ts", "lin-kv", ...journal],
      { cwd: root },
    );
    assertEquals([code, linesOf(stderr).length], [2, 1]);
    assertStringIncludes(
      stderr,
      `--journal can't use ${nowhere}: Requires write access to "${nowhere}": run the program with --allow-read and --allow-write, or build it with deno task compile --allow read,write`,
    );
  },
});

/** Starts a cluster of one node with a journal; `id` is the number of its `init`. */
async function alone(
  name: string,
  values: Record<string, string>,
  id?: number,
) {
  const setUp = await SUBCOMMANDS[name]!.load({ ...TIMEOUTS, ...values });
  const test = new TestNode((node) => setUp(node), { init: false });
  const init = { type: "init", msg_id: 0, node_id: "n1", node_ids: ["n1"] };
  const message = { src: "c0", dest: "n1", body: init };
  await test.deliver(
    JSON.stringify(id === undefined ? message : { id, ...message }),
  );
  await test.advance(1000);
  return async (body: Json) => {
    test.sent();
    await test.deliver({ src: "c1", body: { ...body, msg_id: 1 } });
    await test.advance(1000);
    return test.sent()[0]!.body;
  };
}

for (
  const [name, options, write, read, expected] of [
    [
      "kafka",
      { log: "raft" },
      { type: "send", key: "k", msg: 7 },
      { type: "poll", offsets: { k: 0 } },
      { msgs: { k: [[0, 7]] } },
    ],
    [
      "txn-rw-register",
      { on: "raft" },
      { type: "txn", txn: [["w", 1, 7]] },
      { type: "txn", txn: [["r", 1, null]] },
      { txn: [["r", 1, 7]] },
    ],
    [
      "txn-list-append",
      {},
      { type: "txn", txn: [["append", 1, 7]] },
      { type: "txn", txn: [["r", 1, null]] },
      { txn: [["r", 1, [7]]] },
    ],
  ] as const
) {
  journalTest(
    `${name} --journal: a write can be read after a restart`,
    async () => {
      const journal = temporary();
      const before = await alone(name, { ...options, journal });
      await before(write);
      const after = await alone(name, { ...options, journal });
      const { type: _, msg_id: __, in_reply_to: ___, ...reply } = await after(
        read,
      );
      assertEquals(reply, expected);
      Deno.removeSync(journal, { recursive: true });
    },
  );
}

journalTest(
  "--journal: a restarted node keeps its state, and a new Maelstrom run starts empty",
  async () => {
    const journal = temporary();
    const read = { type: "read", key: 1 };
    const first = await alone("lin-kv", { journal }, 0);
    await first({ type: "write", key: 1, value: 2 });
    const restarted = await alone("lin-kv", { journal }, 7);
    assertEquals((await restarted(read))["value"], 2);
    const other = await alone("lin-kv", { journal }, 1);
    assertEquals((await other(read))["code"], 20);
    assertEquals(journalsOf(journal), ["n1", "n1.old"]);
    Deno.removeSync(journal, { recursive: true });
  },
);

journalTest(
  "--journal: a test's `init` fails if the journal may hold real data",
  async () => {
    const journal = temporary();
    await alone("lin-kv", { journal });
    const setUp = await SUBCOMMANDS["lin-kv"]!.load({ ...TIMEOUTS, journal });
    const test = new TestNode((node) => setUp(node), { init: false });
    const body = { type: "init", msg_id: 0, node_id: "n1", node_ids: ["n1"] };
    await test.deliver(JSON.stringify({ id: 0, src: "c0", dest: "n1", body }));
    assertStringIncludes(
      `${test.sent()[0]?.body["text"]}`,
      "another directory",
    );
    assertEquals(journalsOf(journal), ["n1"]);
    Deno.removeSync(journal, { recursive: true });
  },
);

journalTest(
  "--journal: a test's `init` fails if the journal has lost its end, but a node whose journal is outdated starts",
  async () => {
    const journal = temporary();
    await alone("lin-kv", { journal }, 0);
    const [firstLine] = Deno.readTextFileSync(`${journal}/n1`).split("\n");
    Deno.writeTextFileSync(`${journal}/n1`, `${firstLine}\n`);
    const setUp = await SUBCOMMANDS["lin-kv"]!.load({ ...TIMEOUTS, journal });
    const replyTo = async (fields: Json) => {
      const test = new TestNode((node) => setUp(node), { init: false });
      const init = { type: "init", msg_id: 0, node_id: "n1", node_ids: ["n1"] };
      const body = { ...init, ...fields };
      await test.deliver(
        JSON.stringify({ id: 0, src: "c0", dest: "n1", body }),
      );
      return test.messages[0]!.body;
    };
    assertStringIncludes(`${(await replyTo({}))["text"]}`, "is damaged");
    assertEquals(journalsOf(journal), ["n1"]);
    assertEquals((await replyTo({ journal_outdated: true })).type, "init_ok");
    assertEquals(journalsOf(journal), ["n1.old"]);
    Deno.removeSync(journal, { recursive: true });
  },
);

Deno.test("--journal is refused with --log gossip and --on gossip", async () => {
  for (
    const [name, option] of [
      ["kafka", { log: "gossip" }],
      ["txn-rw-register", { on: "gossip" }],
    ] as const
  ) {
    await assertRejects(
      async () => await SUBCOMMANDS[name]!.load({ ...option, journal: "/x" }),
      UsageError,
      "--journal needs --",
    );
  }
});

/**
 * Random actions of an operator while clients read and write. `GYRE_SEEDS=30` runs
 * the seeds 0 to 29, and `GYRE_SEEDS=7-7` only one.
 */
import { assert, assertEquals } from "@std/assert";
import { Random } from "../../../lib/util/random.ts";
import { Load } from "./load.ts";
import { client, retry, Server, temporary, test, Up } from "./support.ts";

const NODES = ["n1", "n2", "n3"];
const ACTIONS = ["kill", "wipe", "wipe the server", "--new"] as const;

/** Three machines and a server. */
class Operator implements AsyncDisposable {
  readonly #server: Server;
  readonly #directory: string;
  readonly #hasJournals: boolean;
  readonly #machines = new Map<string, Up>();

  constructor(server: Server, directory: string, hasJournals: boolean) {
    this.#server = server;
    this.#directory = directory;
    this.#hasJournals = hasJournals;
  }

  /** Starts a node. Returns whether it was admitted. */
  async start(id: string, ...flags: string[]): Promise<boolean> {
    const journal = ["--", "--journal", `${this.#directory}/${id}`];
    const up = new Up([
      ...["lin-kv", "--only", id, "--nats", this.#server.address, ...flags],
      ...this.#hasJournals ? journal : [],
    ]);
    this.#machines.set(id, up);
    return (await up.line(/^nodes |^gyre up: --new is/)).startsWith("nodes");
  }

  /** Ends a node as a power cut does. */
  async kill(id: string): Promise<void> {
    await this.#machines.get(id)!.end("SIGKILL");
  }

  /** Acts on one node, while the `silent` ones are paused and a `stale` one returns. */
  async act(
    action: typeof ACTIONS[number],
    id: string,
    silent: string[],
    stale?: string,
  ) {
    const signal = (name: "SIGSTOP" | "SIGCONT") =>
      Promise.all(silent.map((id) => this.#machines.get(id)!.signalAll(name)));
    const remove = (name: string) =>
      Deno.remove(`${this.#directory}/${name}`, { recursive: true });
    await this.kill(id);
    await signal("SIGSTOP");
    if (action.startsWith("wipe") && this.#hasJournals) await remove(id);
    if (action === "wipe the server") {
      await this.#server.kill();
      await remove("nats");
      await this.#server.restart();
    }
    const isStarted = action === "--new" && await this.start(id, "--new");
    if (!isStarted) await this.start(id);
    if (stale !== undefined) await this.start(stale);
    // The time in which a node that took itself for new would be elected.
    if (silent.length > 0) await new Promise((go) => setTimeout(go, 2000));
    await signal("SIGCONT");
  }

  async [Symbol.asyncDispose]() {
    for (const up of this.#machines.values()) await up[Symbol.asyncDispose]();
  }
}

async function run(seed: number): Promise<void> {
  const random = new Random(seed, "operator");
  const directory = await Deno.makeTempDir({ dir: temporary });
  await using server = await Server.start(["-js", "-sd", `${directory}/nats`]);
  const hasJournals = seed % 3 !== 1;
  await using operator = new Operator(server, directory, hasJournals);
  await Promise.all(NODES.map((id) => operator.start(id)));
  await using c1 = await client(server.address);
  let key = 0;
  const write = async (id: string) => {
    const body = { type: "write", key: `k${key}`, value: key++ };
    await retry(() => c1.node.rpc(id, body));
  };
  /** Writes a key through each node, which shows that all are members again. */
  const recover = async () => {
    for (const id of NODES) await write(id);
  };
  await recover();
  await using load = new Load(server.address, NODES, seed);
  for (const action of random.shuffle(ACTIONS)) {
    const [id, other, third] = random.shuffle(NODES) as [
      string,
      string,
      string,
    ];
    if (hasJournals && (action === "wipe the server" || random.chance(0.3))) {
      // Only the silent node keeps this write.
      await operator.kill(third);
      await write(id);
      await operator.act(action, id, [other], third);
    } else {
      await operator.act(
        action,
        id,
        [other, third].slice(0, random.int(3)),
      );
    }
    await recover();
  }
  await load.check();
  assert(load.history.some(({ status }) => status === "ok"));
  for (let value = 0; value < key; value++) {
    const read = { type: "read", key: `k${value}` };
    const reply = await retry(() => c1.node.rpc(NODES[value % 3]!, read));
    assertEquals(reply["value"], value);
  }
}

const [first, last] = (Deno.env.get("GYRE_SEEDS") ?? "2").split("-").map(
  Number,
);
const [from, to] = last === undefined ? [0, first! - 1] : [first!, last];
for (let seed = from; seed <= to; seed++) {
  test(`operator, seed ${seed}: no acknowledged write is lost`, () =>
    run(seed));
}

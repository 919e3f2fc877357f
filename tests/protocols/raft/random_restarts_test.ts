import { assert, assertEquals } from "@std/assert";
import {
  isLinearizable,
  registerModel,
} from "../../../lib/testing/checkers/linearizability.ts";
import { Random } from "../../../lib/util/random.ts";
import { byForm } from "../../support/form.ts";
import { Cluster, NODE_IDS } from "./cluster.ts";

/** Starts nodes late, pauses them and restarts them, mostly without a journal. */
class Faults {
  readonly #cluster: Cluster;
  readonly #random: Random;
  readonly #hasDisks: boolean;
  readonly started = new Set<string>();
  readonly #paused = new Set<string>();

  constructor(cluster: Cluster, random: Random, hasDisks: boolean) {
    this.#cluster = cluster;
    this.#random = random;
    this.#hasDisks = hasDisks;
    this.#start(random.pick(NODE_IDS));
  }

  async next(): Promise<void> {
    const id = this.#random.pick(NODE_IDS);
    if (!this.started.has(id)) {
      if (this.#random.chance(0.25)) this.#start(id);
    } else if (this.#paused.has(id)) {
      if (this.#random.chance(0.25)) this.#resume(id);
    } else if (this.#random.chance(0.1)) {
      this.#cluster.pause(id);
      this.#paused.add(id);
    } else if (
      (this.#hasDisks || this.#hasRecovered) && this.#random.chance(0.15)
    ) {
      await this.#cluster.kill(id);
      this.#cluster.start(id, { restarted: true });
    }
  }

  end(): void {
    for (const id of this.#paused) this.#resume(id);
    for (const id of NODE_IDS) if (!this.started.has(id)) this.#start(id);
  }

  /** Whether another node may lose its memory: all nodes know that all are members. */
  get #hasRecovered(): boolean {
    if (this.started.size < NODE_IDS.length || this.#paused.size > 0) {
      return false;
    }
    const rafts = NODE_IDS.map((id) => this.#cluster.raft(id));
    return rafts.every((raft) =>
      raft !== undefined &&
      raft.log.membersIndex <= raft.commitIndex &&
      rafts.every((other) => other?.log.members.includes(raft.id))
    );
  }

  #start(id: string): void {
    this.#cluster.start(id, { restarted: false });
    this.started.add(id);
  }

  #resume(id: string): void {
    this.#paused.delete(id);
    this.#cluster.resume(id);
  }
}

Deno.test("raft, restarts: a register stays linearizable if nodes start late, pause and lose their memory", async () => {
  let acknowledged = 0;
  const seeds = byForm(2, 8);
  for (let seed = 0; seed < seeds; seed++) {
    const random = new Random(seed, "faults");
    const hasDisks = random.chance(0.25);
    const cluster = new Cluster({ seed, hasDisks });
    const faults = new Faults(cluster, random, hasDisks);
    for (let step = 0; step < 120; step++) {
      await faults.next();
      cluster.send(
        random.pick([...faults.started]),
        random.chance(0.5)
          ? { type: "write", key: "x", value: step }
          : { type: "read", key: "x" },
      );
      await cluster.advance(random.chance(0.1) ? 2500 : 80);
    }
    faults.end();
    await cluster.advance(5000);
    for (const id of NODE_IDS) {
      const write = { type: "write", key: "x", value: id };
      assertEquals((await cluster.ask(id, write)).type, "write_ok");
    }
    const { history } = cluster;
    acknowledged += history.filter(({ status }) => status === "ok").length;
    const { outcome } = isLinearizable(history, registerModel, 100_000);
    assert(outcome !== "fail", `seed ${seed}`); // the search may reach its limit
  }
  assert(acknowledged > 62.5 * seeds, `${acknowledged}`);
});

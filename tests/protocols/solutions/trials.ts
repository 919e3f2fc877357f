/** Simulates correct and faulty nodes of a workload. */
import { assert, assertEquals } from "@std/assert";
import {
  FAULT_KINDS,
  Simulation,
  type SimulationOptions,
  type SimulationResult,
  type Workload,
} from "../../../lib/testing/sim/mod.ts";
import { byForm } from "../../support/form.ts";

type SetUp = SimulationOptions["setUp"];

/** Faults for nodes that keep their state in memory and whose requests aren't idempotent. */
const FAULTS = FAULT_KINDS.filter((kind) =>
  kind !== "crash" && kind !== "duplication"
);

/** Simulations of one workload. */
export class Trials {
  readonly #workload: Workload;

  constructor(workload: Workload) {
    this.#workload = workload;
  }

  run(
    setUp: SetUp,
    more: Partial<SimulationOptions> = {},
  ): Promise<SimulationResult> {
    return new Simulation({
      seed: 1,
      nodes: 3,
      operations: 300,
      setUp,
      workload: this.#workload,
      ...more,
    }).run();
  }

  /** Asserts that a node passes under every fault except crashes and duplication. */
  async withstandsFaults(setUp: SetUp): Promise<void> {
    let ok = 0;
    const seeds = byForm(5, 15);
    for (let seed = 0; seed < seeds; seed++) {
      const { outcome, reasons, counts } = await this.run(setUp, {
        seed,
        nodes: 1 + seed % 5,
        faults: FAULTS,
      });
      assertEquals([outcome, reasons], ["pass", []], `seed ${seed}`);
      ok += counts.ok;
    }
    assert(ok > 120 * seeds);
  }

  /** Asserts that all nodes reply to all requests during partitions. */
  async answersInPartitions(setUp: SetUp): Promise<void> {
    const { outcome, reasons, history } = await this.run(setUp, {
      faults: ["partition"],
      nodes: 5,
    });
    assertEquals([outcome, reasons], ["pass", []]);
    assert(history.every(({ status }) => status === "ok"));
  }

  /** Asserts that a check finds a faulty node. */
  async finds(
    check: string,
    setUp: SetUp,
    more: Partial<SimulationOptions> = { nodes: 1 },
  ): Promise<void> {
    const { violations } = await this.run(setUp, more);
    const found = violations.map(({ check, text }) => `${check}: ${text}`);
    assert(
      violations.some((violation) => violation.check === check),
      `"${check}" is not among\n${found.join("\n")}`,
    );
  }
}

/**
 * Correct state machines in unusual styles, written to fool the checks
 * `replicas-agree` and `snapshots`. None may fail.
 */
import { assert, assertEquals } from "@std/assert";
import { type AnyNode, Replica, type StateMachine } from "../../../lib/mod.ts";
import { gSetWorkload, Simulation } from "../../../lib/testing/sim/mod.ts";
import { byForm } from "../../support/form.ts";

const SEEDS = byForm(1, 30);

/** A set of numbers. `read` returns a list of them, or that list as JSON. */
type Style = (node: AnyNode) => StateMachine<number, null>;

/** n2 restarts, and both it and the spare machines restore snapshots. */
async function simulate(seed: number, style: Style) {
  let restoreCount = 0;
  const result = await new Simulation({
    seed,
    setUp(node, { journal }) {
      const machine = style(node);
      const replica = new Replica<number, null>(
        node,
        {
          ...machine,
          restore(state) {
            if (node.isRestarted) restoreCount++;
            machine.restore(state);
          },
        },
        { journal, compactAfter: 3 },
      );
      node.on<{ element: number }>("add", async ({ body }) => {
        await replica.command(body.element);
        return {};
      });
      node.on("read", async () => {
        const list = await replica.read(null);
        return { value: typeof list === "string" ? JSON.parse(list) : list };
      });
    },
    workload: gSetWorkload,
    operations: 30,
    durationMs: 1500,
    recoveryMs: 0,
    quietMs: 500,
    faults: [{ kind: "crash", node: "n2", at: 900, until: 1200 }],
  }).run();
  assert(restoreCount > 0);
  return result;
}

/** @param hinting The checks that can't tell whether the machine is correct. */
function testStyle(name: string, hinting: string[], style: Style): void {
  Deno.test(`a state machine passes that ${name}`, async () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const { reasons, hints, findings } = await simulate(seed, style);
      assertEquals(reasons, [], `seed ${seed}`);
      // In other seeds, the restored node may apply no further command.
      if (seed === 1) assertEquals(hints.map(({ check }) => check), hinting);
      assertEquals(findings.filter(({ check }) => check === "snapshots"), []);
    }
  });
}

/** A plain set whose snapshots have a further field, which `restore` ignores. */
function labelled(label: () => unknown): StateMachine<number, null> {
  let set = new Set<number>();
  return {
    apply: (n) => set.add(n).size,
    read: () => [...set],
    save: () => ({ label: label(), items: [...set] }),
    restore: (state) => set = new Set((state as { items: number[] }).items),
  };
}

const REPLICAS = ["replicas-agree"];
const BOTH = ["replicas-agree", "snapshots"];

testStyle(
  "signs its snapshots",
  REPLICAS,
  (node) => labelled(() => node.nodeId),
);
testStyle(
  "dates its snapshots",
  REPLICAS,
  (node) => labelled(() => node.now()),
);
testStyle(
  "gives its snapshots random ids",
  REPLICAS,
  (node) => labelled(node.random),
);

testStyle("numbers its snapshots", REPLICAS, () => {
  let count = 0;
  return labelled(() => ++count);
});

testStyle(
  "saves and answers with a text, in a new order after `restore`",
  REPLICAS,
  () => {
    let set = new Set<number>();
    const toText = () => JSON.stringify([...set]);
    return {
      apply(n) {
        set.add(n);
        return toText();
      },
      read: toText,
      save: toText,
      restore: (text) => set = new Set(JSON.parse(text as string).reverse()),
    };
  },
);

testStyle("saves an encoded text, in a new order after `restore`", BOTH, () => {
  let items: number[] = [];
  return {
    apply: (n) => void items.push(n),
    read: () => items,
    save: () => btoa(JSON.stringify(items)),
    restore: (text) => items = JSON.parse(atob(text as string)).reverse(),
  };
});

testStyle(
  "merges its recent commands into a base when it restores",
  BOTH,
  () => {
    let parts = { base: [] as number[], recent: [] as number[] };
    return {
      apply: (n) => void parts.recent.push(n),
      read: () => [...parts.base, ...parts.recent],
      save: () => parts,
      restore(state) {
        const { base, recent } = state as typeof parts;
        parts = { base: [...base, ...recent], recent: [] };
      },
    };
  },
);

testStyle("saves a cache that only the leader's reads fill", BOTH, () => {
  let items: number[] = [];
  let sorted: number[] | null = null;
  return {
    apply(n) {
      items.push(n);
      sorted = null;
    },
    read: () => sorted ??= items.toSorted(),
    save: () => ({ items, sorted, hits: sorted?.length }),
    restore(state) {
      ({ items } = state as { items: number[] });
      sorted = items.toSorted();
    },
  };
});

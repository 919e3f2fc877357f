/** The demand that a node catches up, if the cluster has served without it. */
import { assertEquals } from "@std/assert";
import {
  type ClusterOptions,
  CUT,
  HEAL,
  play,
  READ,
  WRITE,
} from "./ideal_cluster.ts";

const PROBE = { kind: "probe" } as const;
const LAST_PROBE = { ...PROBE, needsCatchUp: true, awaits: "replies" } as const;
const AWAY = { kind: "cut", isolates: "followers" } as const;
const BACK = { ...HEAL, awaits: "replies" } as const;
/** The leader changes from a to b. */
const START = [PROBE, CUT, HEAL];
const STEPS = [...START, AWAY, WRITE, BACK, LAST_PROBE];

/** Returns a cluster that needs a majority, and whose first absent nodes never catch up. */
function withStuckNodes(options: ClusterOptions = {}): ClusterOptions {
  const { length } = options.nodes ?? "abc";
  let stuck: readonly string[] = [];
  return {
    ...options,
    serves(_request, _node, _nowMs, cutOff) {
      if (stuck.length === 0) stuck = cutOff;
      return 2 * new Set([...stuck, ...cutOff]).size < length;
    },
  };
}

/** Returns the minorities that were cut off after the first leader. */
const listCuts = (events: string[]) =>
  events.flatMap((event) => /^cut (.*)/.exec(event)?.[1] ?? []).slice(1);

Deno.test("a cluster whose absent nodes never catch up stalls, whichever other nodes are cut off", () => {
  for (const nodes of ["abc", "abcd", "abcde"]) {
    const { chase, events } = play(STEPS, withStuckNodes({ nodes }));
    const [behind = "", ...tried] = listCuts(events);
    const { partition } = chase.stall!;
    assertEquals(partition?.behind.toSorted().join(""), behind);
    assertEquals(partition?.cutOff.join(""), tried[0]);
    for (const node of nodes) {
      const cuts = tried.filter((cut) => cut.includes(node)).length;
      assertEquals(
        behind.includes(node) ? cuts === 0 : cuts < tried.length,
        true,
      );
    }
    assertEquals(tried.every((cut) => cut.length === behind.length), true);
  }
});

Deno.test("a healthy cluster keeps its leader, and ends on a whole network", () => {
  for (const nodes of ["abc", "abcde"]) {
    const { chase, events } = play(STEPS, { nodes });
    const [, cut] = listCuts(events);
    assertEquals([chase.stall, cut?.includes("b")], [undefined, false]);
    assertEquals(events.slice(-5), [
      `cut ${cut}`,
      ...["write b", "read b", "write b", "read b"],
    ]);
  }
});

Deno.test("a cluster may depend on any one node that it has never served without", () => {
  const [behind] = listCuts(play(STEPS).events);
  for (const needed of "abc".replace(behind!, "")) {
    const serves: ClusterOptions["serves"] = (_r, _n, _ms, cutOff) =>
      !cutOff.includes(needed);
    assertEquals(play(STEPS, { serves }).chase.stall, undefined);
  }
});

Deno.test("only a write that succeeds during a partition shows that a cluster can lose a node", () => {
  const needsAll: ClusterOptions["serves"] = (_r, _n, _ms, cutOff) =>
    cutOff.length === 0;
  const cases = [
    play(STEPS, { serves: needsAll }),
    play([...START, AWAY, READ, BACK, LAST_PROBE], withStuckNodes()),
    // The reply comes only after the partition.
    play([...START, AWAY, WRITE, HEAL, LAST_PROBE], withStuckNodes()),
  ];
  for (const { chase, events } of cases) {
    assertEquals([chase.stall, listCuts(events).length], [undefined, 1]);
  }
});

Deno.test("a write on a whole network doesn't hide the nodes that fell behind", () => {
  const steps = [...START, AWAY, WRITE, BACK, WRITE, LAST_PROBE];
  assertEquals(play(steps, withStuckNodes()).chase.stall !== undefined, true);
});

Deno.test("no node need catch up before the last probe, under a fixed leader, or after a loss of data", () => {
  const cases = [
    play([...START, AWAY, WRITE, BACK, PROBE], withStuckNodes()),
    play([PROBE, AWAY, WRITE, BACK, LAST_PROBE], withStuckNodes()),
    play(STEPS, withStuckNodes({ mustRecover: false })),
  ];
  for (const { chase } of cases) assertEquals(chase.stall, undefined);
});

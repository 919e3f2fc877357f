/** Exploring Raft's elections finds planted faults. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { Log } from "../../../lib/protocols/raft/log.ts";
import { Progress } from "../../../lib/protocols/raft/progress.ts";
import { Raft } from "../../../lib/protocols/raft/raft.ts";
import { Replica } from "../../../lib/protocols/raft/replica.ts";
import { Sessions } from "../../../lib/protocols/raft/sessions.ts";
import { RaftStorage } from "../../../lib/protocols/raft/storage.ts";
import { explore, replay } from "../../../lib/testing/sim/mod.ts";
import { walk } from "./explore/walk.ts";
import { Elections, type ElectionsOptions } from "./explore/elections.ts";
import { RAFT_FAULTS } from "../../harness/mutants/raft_faults.ts";
import { byForm } from "../../support/form.ts";

/** Runs a function while a fault is planted. */
function withFault<T>(name: string, run: () => T): T {
  const repair = RAFT_FAULTS[name]!();
  try {
    return run();
  } finally {
    repair();
  }
}

/** Faults that show within a few actions: the scene to start from, and the problem found. */
const FAULTS: [
  name: string,
  scene: NonNullable<ElectionsOptions["scene"]>,
  found: RegExp,
][] = [
  [
    "a member votes for several candidates in a term",
    "contest",
    /^election safety: n2 votes for n2 and for n1 in term 2$/,
  ],
  [
    "a pre-vote counts as a vote",
    "contest",
    /^election safety: n1 and n2 lead in term 2$/,
  ],
  [
    "a refusal counts as a vote",
    "candidates",
    /^election safety: n1 and n2 lead in term 2$/,
  ],
  [
    "a member votes for candidates with older logs",
    "behind",
    /^leader completeness: n2 leads in term 2 but lacks entries that n0 has committed$/,
  ],
];

for (const [name, scene, found] of FAULTS) {
  Deno.test(`explore elections: finds that ${name}, and the schedule replays`, () => {
    const start = () => new Elections({ scene });
    const { schedule, problem } = withFault(name, () => {
      const { counterexample } = explore({ start, maxDepth: 5 });
      assert(counterexample !== undefined);
      assertEquals(
        replay(start, counterexample.schedule),
        counterexample.problem,
      );
      return counterexample;
    });
    assert(found.test(problem), problem);
    // Without the fault, members may answer differently, so that the schedule ends earlier.
    try {
      assertEquals(replay(start, schedule), undefined);
    } catch (error) {
      assertStringIncludes(
        (error as Error).message,
        "is not possible. Possible actions: ",
      );
    }
  });
}

Deno.test("explore elections: random walks find a problem only if votes are not stored", () => {
  const walked = (walks = 200) =>
    walk({ start: () => new Elections({ walks: true }), seed: 1, walks })
      .counterexample?.problem;
  assertEquals(walked(byForm(20, 200)), undefined);
  assertStringIncludes(
    withFault("a vote is not stored", walked)!,
    "election safety: ",
  );
});

Deno.test("every planted Raft fault can be repaired", () => {
  const methods = () =>
    [Raft, Log, Progress, Sessions, RaftStorage, Replica].map((Class) =>
      Object.values(Object.getOwnPropertyDescriptors(Class.prototype))
        .flatMap(({ value, get }) => [value, get])
    ).flat();
  const before = methods();
  const isSame = () => methods().every((method, i) => method === before[i]);
  for (const [name, plant] of Object.entries(RAFT_FAULTS)) {
    const repair = plant();
    assert(!isSame(), name);
    repair();
    assert(isSame(), name);
  }
});

/** `gyre sim --bin` with clusters that may elect leaders. */
import { assert, assertEquals } from "@std/assert";
import { doesNotMatch } from "node:assert/strict";
import {
  PATIENT_CLIENT_MS,
  type Step,
} from "../../../../lib/testing/elections/plan.ts";
import { findUnanswered } from "../../../../lib/tools/runner/unanswered.ts";
import { playRun } from "../../../../lib/tools/search/programs/play_run.ts";
import { drawElectionRun } from "../../../../lib/tools/search/programs/draw_election_run.ts";
import { listPossibleRuns } from "../../../../lib/tools/search/programs/run_source.ts";
import { test } from "../../../support/permissions.ts";
import {
  fakeMachine,
  type FakeProgram,
  type Fields,
} from "../../../support/runner/fake_machine.ts";
import { assertMatch, read, sim } from "../../../support/search/fake_sim.ts";
import { byForm } from "../../../support/form.ts";

const KV = "-w lin-kv --bin BIN";
const NEVER = new Promise<Fields>(() => {});

/** Applies a request of lin-kv or txn-list-append. */
function apply(data: Map<unknown, unknown>, body: Fields): Fields {
  const { type, key, value, from, to, txn } = body;
  if (type === "txn") {
    const run = ([f, key, value]: unknown[]) => {
      const list = data.get(key) as unknown[] | undefined;
      if (f === "append") data.set(key, [...list ?? [], value]);
      return [f, key, f === "r" ? list ?? null : value];
    };
    return { txn: txn.map(run) };
  }
  if (type !== "write" && !data.has(key)) return { type: "error", code: 20 };
  if (type === "read") return { value: data.get(key) };
  if (type === "cas" && data.get(key) !== from) {
    return { type: "error", code: 22 };
  }
  data.set(key, value ?? to);
  return {};
}

/**
 * The first node leads, and has all data. With `failsOver`, a node that misses
 * the heartbeats takes over without that data.
 */
const primary =
  (
    { failsOver, tickMs = 100 }: { failsOver: boolean; tickMs?: number },
  ): FakeProgram =>
  (node) => {
    const data = new Map<unknown, unknown>();
    let leader: string | undefined;
    let silentTicks = 0;
    const rank = () => node.peers.filter((peer) => peer < node.id).length;
    const findLeader = () => leader ??= [node.id, ...node.peers].sort()[0]!;
    const tick = async () => {
      await node.sleep(tickMs);
      if (failsOver && node.id && silentTicks++ === 5 + 3 * rank()) {
        for (const peer of node.peers) node.send(peer, { type: "vote" });
        leader = node.id;
      }
      if (node.id && findLeader() === node.id) {
        for (const peer of node.peers) node.send(peer, { type: "beat" });
        silentTicks = 0;
      }
      tick();
    };
    tick();
    return async (body, src) => {
      if (body.type === "beat") [leader, silentTicks] = [src, 0];
      if (body.type === "beat" || body.type === "vote") return NEVER;
      if (findLeader() === node.id) return apply(data, body);
      const { msg_id: _, ...request } = body;
      return await node.call(findLeader(), request);
    };
  };

const proxy: FakeProgram = (node) => ({ msg_id: _, ...request }) =>
  node.call("lin-kv", request);

for (const workload of ["lin-kv", "txn-list-append"]) {
  test(`a write that a new leader lacks fails ${workload}, shrinks, and repeats`, async () => {
    const program = primary({ failsOver: true });
    const flags = `-w ${workload} --bin BIN --seed 6`;
    const { code, text } = await sim(flags, program);
    assertEquals(code, 1, text);
    assertMatch(text, /Smallest failing run: 3 nodes, 2 requests, [12] fault/);
    const [, line] = /Repeat: sim (.*)/.exec(text)!;
    const again = await sim(line!, program);
    assertEquals(again.text.split("\n")[0], text.split("\n")[0]);
  });
}

test("the same plan finds that write in real time", async () => {
  const flags = `${KV} --seed 2 --real-time --shrink-seconds 0`;
  const { code, text } = await sim(flags, primary({ failsOver: true }));
  assertEquals(code, 1, text);
  assertMatch(text, /becomes the leader/);
});

test("missing replies don't fail an election run, but a leader that is never replaced is a reservation", async () => {
  const flags = `${KV} --seeds 4`;
  const { code, text } = await sim(flags, primary({ failsOver: false }));
  assertEquals(code, 0, text);
  assertMatch(text, /^All 4 seeds passed .*, but Gyre saw no change of leader/);
  assertMatch(text, /\nGyre forced elections in 2 seeds, .*\n.*heartbeats/);
  assertMatch(text, /Not checked: restarts/);
  doesNotMatch(text, /Hint|no reply|partitions/);
});

test("a proxy to the service, fewer than three nodes, and --faults none get no election runs", async () => {
  const cases = [
    [KV, proxy],
    [`${KV} --faults none`, primary({ failsOver: true })],
    [`${KV} --nodes 1`, primary({ failsOver: true })],
    [`${KV} --nodes 2`, primary({ failsOver: true })],
  ] as const;
  for (const [flags, program] of cases) {
    const { code, text } = await sim(`${flags} --seeds 4`, program);
    assertEquals(code, 0, text);
    doesNotMatch(text, /leader|restarts/);
  }
});

test("only the even seeds of two workloads may be election runs", () => {
  const mayElect = (line: string, seed: number) =>
    listPossibleRuns(read(line).space, seed).some((run) => run.forcesElections);
  assertEquals([1, 2].map((seed) => mayElect(KV, seed)), [false, true]);
  for (const challenge of ["3c", "4", "5c", "6c"]) {
    assert(!mayElect(`${challenge} --bin BIN`, 2));
  }
});

test("an election run has the user's nodes and added faults, and no others", () => {
  const runsOf = (flags: string) =>
    Array.from(
      { length: byForm(8, 30) },
      (_, i) => drawElectionRun(read(`${KV}${flags}`).space, 2 * i),
    );
  const sizesOf = (flags: string) =>
    [...new Set(runsOf(flags).map(({ nodeIds }) => nodeIds.length))].sort();
  assertEquals(
    ["", " --nodes 5", " --node-count 7", " --nodes a,b,x,y"].map(sizesOf),
    [[3, 5], [5], [7], [4]],
  );
  const faultsOf = (flags: string) =>
    new Set(
      runsOf(flags).flatMap((run) => run.script.faults.map((f) => f.kind)),
    );
  assertEquals(faultsOf(""), new Set());
  assertEquals(runsOf(" --availability total")[0]?.availability, undefined);
  assertEquals(faultsOf(" --faults crash,partition"), new Set(["crash"]));
});

const request = (kind: "write" | "read", key: number) =>
  ({ kind: "request", request: { kind, key } }) as const;

function playSteps(
  steps: readonly Partial<Step>[],
  program = primary({ failsOver: true }),
  cwd?: string,
) {
  const drawn = drawElectionRun(read(`${KV} --nodes 3`).space, 2);
  const defaults = { awaits: "replies", pauseMs: 0, seed: 1 };
  const elections = {
    electionMs: 1000,
    keyCount: 3,
    steps: steps.map((step) => ({ ...defaults, ...step }) as Step),
  };
  const script = { requests: [], faults: [], elections };
  return playRun(
    { ...drawn, script },
    { strict: false },
    { ...fakeMachine(program), cwd },
  );
}

test("a plan's partitions begin and end in the network, and its requests go to their roles", async () => {
  const { result, suspects } = await playSteps([
    { ...request("write", 1), to: "leader" },
    { kind: "cut", isolates: "leader" },
    { kind: "delay", share: 1e-9 },
    { ...request("write", 2), to: "cut-off" },
    { ...request("read", 1), to: "leader" },
    { kind: "cut", isolates: "nobody" },
    { ...request("read", 3), to: "leader", pauseMs: 500 },
  ]);
  const { history, causedFaults: [partition], messages, leadership } = result;
  assertEquals(history.slice(0, 3).map(({ node }) => node), ["n0", "n0", "n1"]);
  assertEquals(suspects.toSorted(), [0, 2]);

  const { fromUs, untilUs } = partition!;
  const takeoverUs = leadership!.takeovers[1]!.atUs;
  assert(fromUs < takeoverUs && takeoverUs < untilUs);
  const toOldLeader = messages.filter(({ src, dest }) =>
    src === "n1" && dest === "n0"
  );
  const arrivalsUs = toOldLeader.flatMap(({ arrivedUs }) => arrivedUs ?? []);
  assert(arrivalsUs.length > 0 && arrivalsUs.every((us) => us >= untilUs));
});

test("a request that is still open at the end of a plan is neither awaited nor blamed", async () => {
  const { result } = await playSteps(
    [{ ...request("read", 1), to: "any" }],
    () => () => NEVER,
  );
  assertEquals(result.history.map(({ unanswered }) => unanswered), ["timeout"]);
  assertEquals([result.outcome, findUnanswered(result)], ["valid", []]);
  assert(result.elapsedMs < PATIENT_CLIENT_MS);
});

/** The first node has all data. It refuses the requests that `refuses` selects. */
const refusing =
  (refuses: (body: Fields, count: number) => boolean): FakeProgram =>
  (
    node,
  ) => {
    // Gyre waits long for these nodes, so heartbeats take most of the time.
    const handle = primary({ failsOver: false, tickMs: byForm(500, 100) })(
      node,
    );
    let count = 0;
    return (body, src) => {
      const isAtLeader = "key" in body &&
        node.peers.every((id) => id > node.id);
      const isRefused = isAtLeader && refuses(body, ++count);
      return isRefused ? { type: "error", code: 11 } : handle(body, src);
    };
  };

const stopsServing = refusing((_, count) => count > 31);

test("a cluster that stops serving fails, shrinks, and repeats", async () => {
  const { code, text } = await sim(`${KV} --nodes 3 --seed 8`, stopsServing);
  assertEquals(code, 1, text);
  assertMatch(text, /^Seed 8 fails: the cluster stopped serving\. In \d+ s/);
  assertMatch(text, /Seen: the network was whole from/);
  const [, line] = /Repeat: sim (.*--only-ops.*)/.exec(text)!;
  assertEquals((await sim(line!, stopsServing)).code, 1);
});

test("after a restart, only nodes that have written a file must serve again", async () => {
  const cwd = Deno.makeTempDirSync();
  const listKinds = async () => {
    const { result } = await playSteps(
      [
        { kind: "probe" },
        { kind: "restart", victim: "leader" },
        { kind: "probe" },
      ],
      (node) => {
        const handle = primary({ failsOver: false })(node);
        return (body, src) => body.key > 4 ? NEVER : handle(body, src);
      },
      cwd,
    );
    assert(result.causedFaults.some(({ kind }) => kind === "kill"));
    return result.findings.filter(({ outcome }) => outcome === "fail")
      .map(({ kind }) => kind);
  };
  try {
    assertEquals(await listKinds(), []);
    Deno.writeTextFileSync(`${cwd}/state`, "term 1");
    assertEquals(await listKinds(), ["no-recovery"]);
  } finally {
    Deno.removeSync(cwd, { recursive: true });
  }
});

test("an election run whose final reads all fail is no plain pass", async () => {
  const program = refusing(({ type }) => type === "read");
  const { code, text } = await sim(`${KV} --nodes 3 --seed 2`, program);
  assertEquals(code, 0, text);
  assertMatch(text, /^Seed 2 passed .*, but no final read succeeded/);
});

test("only --faults crash restarts nodes, and such a run can stop a node at each write", () => {
  const listRestarting = (flags: string) =>
    Array.from(
      { length: 10 },
      (_, i) => drawElectionRun(read(flags).space, 2 * i),
    )
      .filter(({ script }) =>
        script.elections?.steps.some(({ kind }) => kind === "restart")
      );
  assertEquals(listRestarting(KV), []);
  const runs = listRestarting(`${KV} --faults crash`);
  assert(runs.length > 0 && runs.every(({ pace }) => pace?.interleaves));
});

test("a node stops at its output only while a restart waits", async () => {
  const answers: unknown[] = [];
  const program: FakeProgram = (node) => {
    const handle = primary({ failsOver: false })(node);
    return (body, src) => {
      if ("key" in body) answers.push(node.options.stopsAtOutput?.());
      return handle(body, src);
    };
  };
  const write = { ...request("write", 1), to: "leader" } as const;
  await playSteps(
    [write, write, { kind: "restart", victim: "leader" }],
    program,
  );
  assertEquals(answers, [false, true]);
});

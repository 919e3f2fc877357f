/** The playground's worker, layout and lessons without a browser. `tests/playground/` uses one. */
import "../support/without_env.ts";
import { assert, assertEquals } from "@std/assert";
import { callbacks } from "../../lib/mod.ts";
import {
  callbacksWorkload,
  diagram,
  type HistoryEntry,
  type InterventionAction,
  Simulation,
} from "../../lib/testing/sim/mod.ts";
import { decodeLink, encodeLink } from "../../lib/testing/sim/link.ts";
import { Playback } from "../../playground/worker/playback.ts";
import {
  type Frame,
  MAX_RINGS,
  type NodeView,
  type Timer,
} from "../../playground/frame.ts";
import { deposed } from "../../playground/lessons/deposed.ts";
import { election } from "../../playground/lessons/election.ts";
import { lacksNews } from "../../playground/lessons/gossip.ts";
import { LESSONS } from "../../playground/lessons/mod.ts";
import {
  findLessonOfRun,
  lessonAppliesTo,
} from "../../playground/lessons/of_run.ts";
import {
  baseWorkload,
  createRun,
  RAFT_DEMO,
  REPLICATED,
  WORKLOADS,
} from "../../playground/runs.ts";
import { toSimulationOptions } from "../../lib/testing/sim/scenarios/linked_run.ts";
import type { ReplicaSnapshot } from "../../lib/testing/sim/scenarios/replica_snapshot.ts";
import { RAFT_WORKLOADS as ALL_REPLICATED } from "../../lib/testing/sim/scenarios/replicas.ts";
import { SCENARIOS } from "../../lib/testing/sim/scenarios/scenarios.ts";
import { strip } from "../../playground/editor/strip.ts";
import { EXCHANGES } from "../../playground/editor/exchanges.ts";
import { distanceFromLine, onTheWay } from "../../playground/views/geometry.ts";
import { layOut } from "../../playground/views/layout.ts";
import { messagePosition } from "../../playground/views/message_place.ts";
import {
  findConnectedGroups,
  linksOf,
  partitionOf,
} from "../../playground/views/links.ts";
import { newValue, requestsOf } from "../../playground/views/requests.ts";
import { extendRun } from "../../playground/worker/extended.ts";
import { createFrame } from "../../playground/worker/frame_of.ts";
import { OwnConsole } from "../../playground/worker/own_console.ts";
import { Recorder } from "../../playground/worker/recorder.ts";
import { findMissingKey } from "../../playground/worker/missing_key.ts";
import { remarkOn } from "../../playground/worker/remark.ts";
import { SimulatedSession } from "../../playground/worker/session.ts";
import { UnslicedSession } from "./worker/unsliced_session.ts";
import { ShownRun } from "../../playground/worker/shown_run.ts";
import { describeStep } from "../../playground/worker/step_text.ts";
import { byForm, everyNth, isFull } from "../support/form.ts";

const options = {
  seed: 1,
  nodes: 3,
  setUp: callbacks,
  workload: callbacksWorkload,
  operations: 60,
  network: {
    latency: { distribution: "constant", meanMs: 20 },
  },
} as const;

function frame(playback: Playback, sinceMs: number = 0) {
  const beside = { sinceMs, endMs: 0, services: [], clients: [], lost: [] };
  return createFrame(playback.simulation.snapshot(), beside);
}

Deno.test("frame: pending RPCs are sorted by deadline, in simulated time", async () => {
  const playback = new Playback(options);
  const waits = () => frame(playback).nodes.some((node) => node.pending > 1);
  playback.simulation.snapshot();
  await playback.goTo({ when: waits });
  const { nowMs, nodes } = frame(playback);
  const { waiting, reaperMs } = nodes.find(({ pending }) => pending > 1)!;
  assert(waiting.length > 1);
  const due = waiting.map(({ untilMs }) => untilMs);
  assertEquals(due, due.toSorted((a, b) => a - b));
  for (const { sinceMs, untilMs } of waiting) {
    assert(sinceMs <= nowMs && nowMs < untilMs);
    assertEquals(Math.round(untilMs - sinceMs), 2000);
  }
  assertEquals(reaperMs, due[0]);
});

Deno.test("frame: with a clock at double speed, deadlines arrive in half the time", async () => {
  const playback = new Playback(options);
  playback.simulation.snapshot();
  await playback.goTo({ atMs: 1000 });
  for (const node of ["n0", "n1", "n2"]) {
    await playback.intervene({ kind: "clock", node, rate: 2 });
  }
  const later = playback.simulation.nowMs + 3000;
  await playback.goTo({
    when: () =>
      playback.simulation.nowMs > later &&
      frame(playback).nodes.some(({ pending }) => pending > 0),
  });
  const { waiting, rate } = frame(playback).nodes.find(({ pending }) =>
    pending > 0
  )!;
  assertEquals(rate, 2);
  const { sinceMs, untilMs } = waiting[0]!;
  assertEquals(Math.round(untilMs - sinceMs), 1000);
});

Deno.test("frame: of many pending RPCs, evenly spaced ones get a ring, from the first deadline to the last", async () => {
  const playback = new Playback({
    ...options,
    setUp: (node) =>
      node.on("echo", () => {
        for (let i = 10 * (MAX_RINGS - 1); i >= 0; i--) {
          node.rpc("nobody", { type: "echo" }, () => {}, {
            timeoutMs: 1000 + i,
          });
        }
        return {};
      }),
  });
  playback.simulation.snapshot();
  await playback.goTo({
    when: () => frame(playback).nodes.some(({ pending }) => pending > 100),
  });
  const node = frame(playback).nodes.find(({ pending }) => pending > 100)!;
  assertEquals(
    node.waiting.map(({ sinceMs, untilMs }) => Math.round(untilMs - sinceMs)),
    Array.from({ length: MAX_RINGS }, (_, ring) => 1000 + 10 * ring),
  );
});

Deno.test("frame: contains each settled RPC exactly once", async () => {
  const playback = new Playback(options);
  playback.simulation.snapshot();
  let sinceMs = 0;
  const seen: string[] = [];
  while (playback.simulation.result === undefined) {
    await playback.goTo({ atMs: sinceMs + 100 });
    const { nowMs, callbacksEnded } = frame(playback, sinceMs);
    seen.push(...callbacksEnded.map(({ node, id }) => `${node} ${id}`));
    sinceMs = Math.max(nowMs, sinceMs + 100);
  }
  const { replied, reaped } = playback.simulation.result.counts;
  assertEquals(seen.length, replied + reaped);
  assertEquals(new Set(seen).size, seen.length);
});

Deno.test("recorder: returns the recorded state after a step back, and the new one after an intervention", async () => {
  const playback = new Playback(options);
  const recorder = new Recorder(playback.trace);
  playback.simulation.snapshot();
  const look = () => {
    const { events, nowMs } = playback.simulation.snapshot();
    return {
      messages: recorder.messages(events, "", 1000),
      types: recorder.types(events),
      ends: [...recorder.endpoints(events)],
      chart: recorder.chart(events, nowMs),
      last: recorder.excerpt(events, 50),
    };
  };
  await playback.goTo({ atMs: 1500 });
  const then = look();
  assert(then.messages.all > 10 && then.types.length > 1);
  const lastOf = ({ chart: { curves } }: typeof then) =>
    curves.reduce((sum, { points }) => sum + points.at(-1)![1], 0);
  assertEquals(lastOf(then), pending(playback));
  assertEquals(then.chart.curves.map(({ node }) => node), ["n0", "n1", "n2"]);
  await playback.goTo({ atMs: 6000 });
  const later = look();
  assert(later.messages.all > then.messages.all);
  await playback.goTo({ atMs: 1500 });
  assertEquals(look(), then);

  const { message } = playback.simulation.snapshot().messages[0] ??
    await firstMessage(playback);
  await playback.intervene({ kind: "drop", message });
  recorder.forget();
  const { events } = playback.simulation.snapshot();
  assertEquals(recorder.message(events, message)!.fate, "lost");
  const { rows } = recorder.messages(events, "lost dropped", 9);
  assertEquals(rows.map(({ m }) => m), [message]);
  assertEquals(recorder.message(events, 1_000_000), undefined);
  await playback.goTo({ atMs: 6000 });
  assertEquals(lastOf(look()), pending(playback));
});

Deno.test("recorder: a diagram of the last events includes older pending RPCs, messages and crashes", async () => {
  const playback = new Playback({
    ...options,
    operations: 300,
    faults: ["crash", "loss"],
    nodeOptions: { rpcTimeoutMs: 9000 },
  });
  const recorder = new Recorder(playback.trace);
  playback.simulation.snapshot();
  const open = (picture: string) =>
    picture.match(/[^>]*(on its way(?=\n)|waits from [\d.]+ ms(?=<))/g)?.sort();
  let down = 0;
  for (let atMs = 1000; atMs < 10_000; atMs += 500) {
    await playback.goTo({ atMs });
    const { events, nodes } = playback.simulation.snapshot();
    const { lines, fromMs } = recorder.excerpt(events, 30);
    const picture = diagram(lines, { fromMs });
    const whole = diagram(playback.trace.slice(0, events), { fromMs });
    assertEquals(open(picture), open(whole), `at ${atMs} ms`);
    for (const { id, state } of nodes) {
      if (state !== "down") continue;
      assert(picture.includes(`>${id}: crash<`), `${id} at ${atMs} ms`);
      down++;
    }
  }
  assert(down > 0);
});

Deno.test("diagram: all types of messages have different colours, and a reply that of its request", async () => {
  const session = new UnslicedSession(() => {});
  for (const workload of everyNth(4, [...REPLICATED])) {
    const run = createRun(workload, { meanMs: 20, faults: ["crash"] });
    await session.load(run, { atMs: 15_000 }, undefined);
    const drawing = { most: 50_000, width: 400, clients: true };
    const { diagram = "" } = await session.panels({ drawing });
    const entries = [...diagram.matchAll(
      /stroke="(#\w+)" stroke-width="2" marker-end[^>]*><text x="28">([^<]+)/g,
    )];
    const types = entries.map(([, , type]) => type);
    for (const type of ["requestVote", "appendEntries", "raft_hello"]) {
      assert(types.includes(type), `${workload}: ${types}`);
    }
    assert(!types.includes("init") && !types.includes("requestVoteReply"));
    const colours = new Set(entries.map(([, colour]) => colour));
    assertEquals(colours.size, types.length, `${workload}: ${types}`);
  }
});

function pending(playback: Playback): number {
  return frame(playback).nodes.reduce((sum, { pending }) => sum + pending, 0);
}

async function firstMessage(playback: Playback) {
  await playback.goTo({
    when: () => playback.simulation.snapshot().messages.length > 0,
  });
  return playback.simulation.snapshot().messages[0]!;
}

Deno.test("layout: nodes are inside the picture and don't overlap, also in partitions", () => {
  for (const count of [1, 2, 3, 5, 9, 25]) {
    for (
      const [width, height] of [[650, 520], [900, 560], [366, 290]] as const
    ) {
      for (const cutOff of [0, 1, 2]) {
        const nodes = Array.from({ length: count }, (_, i) => `n${i}`);
        const clients = Array.from({ length: count }, (_, i) => `c${i + 1}`);
        const groups = cutOff === 0 || cutOff >= count
          ? []
          : [nodes.slice(cutOff), nodes.slice(0, cutOff)];
        const things = { nodes, clients, services: [], groups };
        const { places, nodeRadius, ringRoom, areas } = layOut(
          width,
          height,
          things,
        );
        const name = `${count} nodes, ${cutOff} cut off, ${width} px`;
        for (const [id, { x, y }] of places) {
          assert(x > 0 && x < width && y > 0 && y < height, `${name}: ${id}`);
        }
        for (const [i, one] of nodes.entries()) {
          for (const other of nodes.slice(i + 1)) {
            const [a, b] = [places.get(one)!, places.get(other)!];
            const away = Math.hypot(a.x - b.x, a.y - b.y);
            assert(away > 2 * nodeRadius, `${name}: ${one}, ${other}: ${away}`);
            if (count <= 9) {
              assert(away >= 2 * nodeRadius + Math.min(ringRoom, 8), name);
            }
          }
        }
        for (const [i, { x, width }] of areas.entries()) {
          for (const id of groups[i]!) {
            const place = places.get(id)!;
            assert(x < place.x && place.x < x + width, `${name}: ${id}`);
          }
        }
      }
    }
  }
});

Deno.test("layout: on a phone, the nodes of a partition are large enough to touch", () => {
  const nodes = ["n0", "n1", "n2", "n3", "n4"];
  const partitions = [[4, 1], [3, 2], [3, 1, 1], [2, 2, 1], [2, 1, 1, 1]];
  for (const counts of partitions) {
    const left = nodes.values();
    const groups = counts.map((count) => [...left.take(count)]);
    for (const clients of [["c1"], ["c1", "c2", "c3", "c4", "c5"]]) {
      const { nodeRadius, ringRoom } = layOut(372, 290, {
        nodes,
        clients,
        services: [],
        groups,
      });
      const name = `${counts}, ${clients}`;
      assert(2 * (nodeRadius + ringRoom) >= 44, `${name}: ${nodeRadius}`);
      assert(nodeRadius >= 17, `${name}: ${nodeRadius}`);
    }
  }
});

Deno.test("layout: in a low picture with a client and a service, nodes are large enough to read", () => {
  const nodes = ["n0", "n1", "n2", "n3", "n4"];
  const things = { nodes, clients: ["c1"], services: ["lin-kv"], groups: [] };
  for (const [width, height] of [[305, 230], [342, 204]] as const) {
    const { nodeRadius } = layOut(width, height, things);
    assert(nodeRadius >= 13, `${width} × ${height}: ${nodeRadius}`);
  }
});

Deno.test("layout: positions are finite if the picture has no height", () => {
  const nodes = ["n0", "n1", "n2", "n3"];
  for (const groups of [[], [["n0", "n1"], ["n2", "n3"]]]) {
    const things = { nodes, clients: ["c1"], services: [], groups };
    const { places } = layOut(600, 0, things);
    for (const [id, { x, y }] of places) {
      assert(x > 0 && x < 600 && Math.abs(y) < 600, `${id}: ${x}, ${y}`);
    }
  }
});

Deno.test("layout: the client in the middle doesn't cover the label of the node above it", () => {
  const nodes = ["n0", "n1", "n2", "n3", "n4"];
  const things = { nodes, clients: ["c1"], services: [], groups: [] };
  for (const [width, height] of [[372, 300], [372, 205], [650, 520]] as const) {
    const { places, nodeRadius } = layOut(width, height, things);
    const name = `${width} × ${height}`;
    const middle = places.get("c1")!;
    const above = places.get("n0")!;
    assert(middle.y - above.y - nodeRadius >= 18 + 11, name);
    const lowest = Math.max(...nodes.map((id) => places.get(id)!.y));
    assert(middle.y < lowest + nodeRadius, name);
  }
});

Deno.test("layout: clients don't cover the rings of nodes, also if there are more clients than nodes", () => {
  for (const count of [2, 3, 5, 6, 9]) {
    const nodes = ["n0", "n1", "n2", "n3", "n4"].slice(0, count === 5 ? 5 : 3);
    const clients = Array.from({ length: count }, (_, i) => `c${i + 1}`);
    for (const [width, height] of [[372, 275], [550, 640]] as const) {
      const things = { nodes, clients, services: ["nobody"], groups: [] };
      const { places, nodeRadius, ringRoom } = layOut(width, height, things);
      const seen = new Set(clients.map((id) => JSON.stringify(places.get(id))));
      assertEquals(seen.size, count);
      for (const client of clients) {
        const at = places.get(client)!;
        assert(at.x > 12 && at.x < width - 12 && at.y > 10, `${client}`);
        for (const id of nodes) {
          const { x, y } = places.get(id)!;
          const away = Math.hypot(
            Math.max(0, Math.abs(at.x - x) - 13),
            Math.max(0, Math.abs(at.y - y) - 10),
          );
          assert(away > nodeRadius + ringRoom, `${count}: ${client}, ${id}`);
        }
      }
    }
  }
});

Deno.test("layout: with 25 nodes, no client covers a node", () => {
  const ids = (name: string, from: number) =>
    Array.from({ length: 25 }, (_, i) => `${name}${i + from}`);
  const [nodes, clients] = [ids("n", 0), ids("c", 1)];
  const things = { nodes, clients, services: [], groups: [] };
  const { places, nodeRadius } = layOut(850, 560, things);
  for (const client of clients) {
    const at = places.get(client)!;
    assert(at.y > 10 && at.y < 550, client);
    for (const node of nodes) {
      const { x, y } = places.get(node)!;
      const away = Math.hypot(
        Math.max(0, Math.abs(at.x - x) - 16),
        Math.max(0, Math.abs(at.y - y) - 11),
      );
      assert(away > nodeRadius, `${client} ${node}`);
    }
  }
});

Deno.test("layout: a client that the user has added is next to its node, and the workload's only client stays between the groups", () => {
  const nodes = ["n0", "n1", "n2", "n3", "n4"];
  const groups = [["n0", "n1"], ["n2", "n3", "n4"]];
  const homes = { c2: "n0", c3: "n4" };
  const clients = ["c1", "c2", "c3"];
  const { places, areas } = layOut(650, 520, {
    nodes,
    clients,
    homes,
    services: [],
    groups,
  });
  const line = areas[1]!.x - 10;
  assertEquals(places.get("c1")!.x, line);
  assert(places.get("c2")!.x < line && places.get("c3")!.x > line);
  for (const [client, home] of Object.entries(homes)) {
    const away = nodes.map((id) => {
      const [a, b] = [places.get(id)!, places.get(client)!];
      return [Math.hypot(a.x - b.x, a.y - b.y), id] as const;
    }).toSorted(([a], [b]) => a - b);
    assertEquals(away[0]![1], home);
  }
});

Deno.test("layout: on a phone, the clients of a node that is alone are inside the picture", () => {
  const nodes = ["n0", "n1", "n2", "n3", "n4"];
  const clients = ["c1", "c2", "c3", "c4", "c5", "c6"];
  const groups = [nodes.slice(1), ["n0"]];
  const things = { nodes, clients, services: [], groups, homes: { c6: "n0" } };
  const { places } = layOut(372, 330, things);
  for (const client of clients) {
    const { x, y } = places.get(client)!;
    assert(x >= 16 && x <= 372 - 16 && y > 10, `${client}: ${x}, ${y}`);
  }
  assert(places.get("c1")!.y !== places.get("c6")!.y);
});

Deno.test("layout: the two directions of a link are on different sides of its line", () => {
  const [a, b] = [{ x: 0, y: 0 }, { x: 100, y: 0 }];
  const [there, back] = [onTheWay(a, b, 0.5), onTheWay(b, a, 0.5)];
  assertEquals(there.x, back.x);
  assert(there.y * back.y < 0);
  assertEquals(distanceFromLine({ x: 50, y: 7 }, a, b), 7);
  assertEquals(distanceFromLine({ x: 130, y: 40 }, a, b), 50);
});

Deno.test("lessons: there are twelve different ones, whose code compiles", () => {
  assertEquals(LESSONS.length, 12);
  assertEquals(new Set(LESSONS.map(({ id }) => id)).size, 12);
  // The run identifies the lesson of a link.
  const runs = LESSONS.map(({ run }) => JSON.stringify(run));
  assertEquals(new Set(runs).size, 12);
  for (const lesson of LESSONS) {
    assertEquals(findLessonOfRun(lesson.run), lesson);
    assert(lessonAppliesTo(lesson, lesson.run));
  }
  for (const { run, better } of LESSONS) {
    for (const source of [run.source, better]) {
      if (source !== undefined) assert("script" in strip(source));
    }
  }
});

Deno.test("the page has the names of all scenarios", () => {
  assertEquals(WORKLOADS.toSorted(), Object.keys(SCENARIOS).sort());
  assertEquals(new Set(REPLICATED), ALL_REPLICATED);
});

Deno.test("form: every write offers a new value", async () => {
  const writes: string[] = [];
  for (const workload of WORKLOADS) {
    const forms = requestsOf(workload).filter(({ fields }) =>
      fields.some(({ value }) => value === undefined)
    );
    if (forms.length === 0 && !isFull) continue;
    const run = createRun(workload, {
      nodes: 1,
      durationMs: 4000,
      operations: byForm(30, 150),
    });
    const { operations } = run.options;
    const session = new UnslicedSession(() => {});
    await session.load(run, { atMs: 3000 }, undefined);
    for (const form of forms) {
      writes.push(`${workload} ${form.f}`);
      const offered = new Set<string>();
      let done: readonly InterventionAction[] = [];
      for (let i = 0; i < 3; i++) {
        const value = newValue(operations!, done);
        offered.add(value);
        const filled = form.fields.map((field) => [
          field.name,
          field.value ?? value,
        ]);
        const operation = form.operation(Object.fromEntries(filled));
        const ask = { client: "c1", node: "n0", operation };
        done = (await session.intervene({ kind: "ask", ...ask })).interventions;
      }
      assertEquals(offered.size, 3, workload);
    }
    const { verdicts } = await session.seek({ atMs: 60_000 })
      .then(() => session.panels({}));
    const broken = verdicts.filter(({ outcome }) => outcome === "broken");
    assertEquals(broken, [], workload);
  }
  assertEquals(writes.sort(), [
    "broadcast add",
    "g-set add",
    "kafka send",
    "kafka-raft send",
    "lin-kv write",
    "lin-kv-proxy write",
    "txn-list-append txn",
    "txn-list-append-proxy txn",
    "txn-rw-register txn",
    "txn-rw-register-raft txn",
  ]);
});

Deno.test("lessons: a leader is crashed or cut off only after all nodes have heard of it", async () => {
  const session = new UnslicedSession(() => {});
  for (const { run, task } of [election, deposed]) {
    const control = task.find((part) => typeof part !== "string")!;
    let frame = await session.load(run, { step: 0 }, undefined);
    while (control.act(frame) === undefined) frame = await session.step();
    const terms = frame.nodes.map(({ term }) => term);
    assertEquals(terms, frame.nodes.map(() => 1));
  }
});

Deno.test("new runs of the library's nodes are calm: one leader, and no request gives up early", async () => {
  const highest = async (isCalm: boolean) => {
    let term = 0;
    for (let seed = 1; seed <= 8 && term <= 10; seed++) {
      const options = { ...RAFT_DEMO.options, seed };
      const run = { workload: "lin-kv", options, isCalm };
      const simulation = new Simulation(toSimulationOptions(run));
      await simulation.runUntil({ atMs: byForm(1500, 3000) });
      for (const { shown } of simulation.snapshot().nodes) {
        term = Math.max(term, (shown as ReplicaSnapshot).term);
      }
    }
    return term;
  };
  assertEquals(await highest(true), 1);
  assert(await highest(false) > 10); // to test Raft

  const limits = new Set<number>();
  const options = { ...createRun("callbacks").options, durationMs: 5000 };
  for (let seed = 1; seed <= 4; seed++) {
    const run = {
      workload: "callbacks",
      options: { ...options, seed },
      isCalm: true,
    };
    const simulation = new Simulation(toSimulationOptions(run));
    for (let atMs = 500; atMs <= 5000; atMs += 500) {
      await simulation.runUntil({ atMs });
      for (const { pending } of simulation.snapshot().nodes) {
        for (const { deadlineMs, registeredAtMs } of pending) {
          limits.add(Math.round(deadlineMs - registeredAtMs));
        }
      }
    }
  }
  assertEquals([...limits], [2000]);
});

Deno.test("logs: a request that was sent again to the next leader is marked", async () => {
  const session = new UnslicedSession(() => {});
  await session.load(RAFT_DEMO, { atMs: 470 }, undefined);
  const again = async () => {
    const { logs } = await session.panels({ logs: true });
    return logs!.flatMap(({ node, entries }) =>
      entries.filter(({ isAgain }) => isAgain).map(({ text }) => [node, text])
    );
  };
  assertEquals(await again(), []);
  const groups = [["n2", "n3", "n4"], ["n0", "n1"]];
  await session.intervene({ kind: "partition", groups });
  await session.seek({ atMs: 4000 });
  const found = await again();
  const [[, text] = []] = found;
  assert(
    text?.startsWith("compare and set key 2: 1 → 3"),
    JSON.stringify(found),
  );
  assertEquals(found, groups[0]!.map((node) => [node, text!]));
});

Deno.test("without a disk, a restarted replica is “joining” in the picture and in its log, until it follows the leader", async () => {
  const session = new UnslicedSession(() => {});
  await session.load(
    { ...RAFT_DEMO, hasDisks: false },
    { atMs: 500 },
    undefined,
  );
  await session.intervene({ kind: "crash", node: "n0" });
  await session.seek({ atMs: 700 });
  await session.intervene({ kind: "restart", node: "n0" });
  const seen = new Set<string>();
  for (let atMs = 700; atMs < 3000; atMs += byForm(200, 50)) {
    const { nodes: [node] } = await session.seek({ atMs });
    const { logs } = await session.panels({ logs: true });
    const log = logs!.find((one) => one.node === "n0");
    seen.add([node!.state, node!.role, log?.role].join(" "));
  }
  assertEquals([...seen], ["joining  joining", "up follower follower"]);
});

Deno.test("logs: show the latest entries and the commit index, also of an isolated leader", async () => {
  const session = new UnslicedSession(() => {});
  await session.load(deposed.run, { atMs: 2000 }, undefined);
  assertEquals((await session.panels({})).logs, undefined);
  const logs = async () => (await session.panels({ logs: true })).logs!;
  assertEquals(
    (await logs()).map(({ node, role, term }) => [node, role, term]),
    [
      ["n0", "leader", 1],
      ...["n1", "n2", "n3", "n4"].map((node) => [node, "follower", 1]),
    ],
  );

  await session.intervene({ kind: "partition", groups: [["n0"]] });
  await session.intervene({ kind: "crash", node: "n1" });
  await session.intervene({
    kind: "ask",
    client: "c2",
    node: "n0",
    operation: { f: "write", key: 7, value: 77 },
  });
  await session.seek({ atMs: 6000 });
  const [deposedLog, crashed, ...others] = await logs();
  assertEquals([crashed!.role, crashed!.term], ["down", 1]);
  assertEquals(others.map(({ node }) => node), ["n2", "n3", "n4"]);
  const lost = deposedLog!.entries.find(({ text }) => text.includes("77"))!;
  assertEquals(lost.text, "write 77 to key 7");
  assert(lost.index > deposedLog!.commitIndex);
  for (const { commitIndex, lastIndex, entries, term } of others) {
    assert(term > deposedLog!.term && commitIndex > lost.index);
    assertEquals(entries.at(-1)!.index, lastIndex);
    assert(entries.every(({ text }) => text !== lost.text));
  }
});

for (const seed of byForm([3, 4], [1, 2, 3, 4])) {
  Deno.test(`a run stops at the first event that violates a check, and marks it: seed ${seed}`, async () => {
    const run = createRun("g-counter", {
      nodes: 3,
      seed,
      faults: ["duplication"],
    });
    // Check after each single step, which is slow.
    const simulation = new Simulation(toSimulationOptions(run));
    simulation.snapshot();
    const isWrong = () =>
      simulation.verdicts().some(({ outcome }) => outcome === "fail");
    let event = 0;
    while (!isWrong()) {
      event = simulation.snapshot().events;
      await simulation.step();
    }
    const { steps, nowMs: atMs } = simulation;
    const drawing = { most: 60, width: 500, clients: true };

    const session = new UnslicedSession(() => {});
    await session.load(run, { step: 0 }, undefined);
    await session.seek({ atMs: seed % 2 * atMs / 2 });
    assert(!(await session.panels({})).breaks);
    const late = await session.seek({ atMs: atMs + 400 });
    assertEquals(late.broken, []);
    const { breaks, diagram } = await session.panels({ drawing });
    assert(breaks && !diagram!.includes("g-counter"));

    const frame = await session.goToBreak();
    assertEquals([frame.step, frame.nowMs, frame.ended], [steps, atMs, false]);
    const broken = frame.broken[0]!;
    assertEquals([broken.event, broken.atMs], [event, atMs]);
    const then = await session.panels({ drawing });
    assert(!then.breaks);
    assert(then.diagram!.includes(broken.check));
    assertEquals(
      then.verdicts.filter(({ outcome }) => outcome === "broken").length,
      1,
    );

    // While it plays, it stops there at once.
    const playing = new UnslicedSession(() => {});
    await playing.load(run, { step: 0 }, undefined);
    let shown = await playing.advance(25);
    while (shown.broken.length === 0) {
      assert(shown.step < steps, "the page shows more");
      shown = await playing.advance(shown.nowMs + 25);
    }
    assertEquals([shown.step, shown.broken], [steps, [broken]]);

    // The run can continue from there, but stops there again when it comes from before.
    assertEquals((await session.seek({ atMs: atMs + 400 })).broken, [broken]);
    assert(!(await session.panels({})).breaks);
    assertEquals((await session.seek({ step: steps - 1 })).broken, []);
    assertEquals((await session.advance(atMs + 400)).step, steps);

    // An earlier intervention makes it a different run.
    await session.seek({ atMs: atMs / 2 });
    await session.intervene({ kind: "partition", groups: [["n0"], ["n1"]] });
    assertEquals((await session.seek({ step: steps })).broken, []);
  });
}

Deno.test("link: decodeLink ignores the time and speed at its end", async () => {
  const run = createRun("echo");
  const link = await encodeLink(run);
  for (const end of ["@1234.5", "@1234.5..0.25", "@..0"]) {
    assertEquals(await decodeLink(`#${link}${end}`), run);
  }
});

Deno.test("frame: a follower shows the time until it starts an election, and a leader none", async () => {
  const session = new UnslicedSession(() => {});
  const { nodes, nowMs } = await session.load(
    RAFT_DEMO,
    { atMs: 500 },
    undefined,
  );
  const [leader, ...followers] = nodes;
  assertEquals([leader!.role, leader!.timers], ["leader", []]);
  for (const { role, timers } of followers) {
    assertEquals(role, "follower");
    const [{ sinceMs, untilMs }] = timers as [Timer];
    assert(sinceMs <= nowMs && nowMs < untilMs);
    assert(400 <= untilMs - sinceMs && untilMs - sinceMs < 800);
  }
});

Deno.test("without a message, the time until a node starts an election doesn't change", async () => {
  const session = new UnslicedSession(() => {});
  await session.load(RAFT_DEMO, { atMs: 1542 }, undefined);
  await session.intervene({ kind: "crash", node: "n0" });
  await session.seek({ atMs: 1700 }); // its last messages have arrived
  const ends = new Map<string, Set<number>>();
  for (let nowMs = 0; nowMs < 1990;) {
    const { nodes, ...frame } = await session.step();
    nowMs = frame.nowMs;
    for (const { id, timers } of nodes) {
      const [timer] = timers ?? [];
      if (timer === undefined) continue;
      const known = ends.get(id) ?? new Set();
      ends.set(id, known.add(Math.round(timer.untilMs)));
    }
  }
  assertEquals([...ends.keys()], ["n1", "n2", "n3", "n4"]);
  for (const [id, known] of ends) assertEquals(known.size, 1, id);
});

Deno.test("a node first asks whether it would get votes, then for votes, and has the same role in the table of logs", async () => {
  const session = new UnslicedSession(() => {});
  await session.load(RAFT_DEMO, { atMs: 1000 }, undefined);
  let { frame } = await session.intervene({ kind: "crash", node: "n0" });
  const seen = new Set<string>();
  const isLeader = ({ role, term }: NodeView) =>
    role === "leader" && term === 2;
  while (!frame.nodes.some(isLeader)) {
    frame = await session.step();
    const { logs } = await session.panels({ logs: true });
    for (const { id, role, term, shown } of frame.nodes) {
      if (!role?.endsWith("candidate")) continue;
      seen.add(`${role}, term ${term}: ${shown}`);
      assertEquals(logs!.find(({ node }) => node === id)!.role, role);
    }
  }
  for (
    const text of [
      "pre-candidate, term 1: 1 yes so far",
      "candidate, term 2: 2 votes",
    ]
  ) assert(seen.has(text), [...seen].join());
});

Deno.test("a longer run has the same past, also with random faults", async () => {
  const run = createRun("broadcast", { nodes: 3, faults: ["loss", "crash"] });
  const longer = extendRun(run, 50_000);
  assert(longer.options.durationMs! >= 50_000);
  const sent = await Promise.all([run, longer].map(async (run) => {
    const lines: string[] = [];
    const onTrace = (line: string) => void lines.push(line);
    const simulation = new Simulation({ ...toSimulationOptions(run), onTrace });
    await simulation.runUntil({ atMs: 19_999 });
    return lines.filter((line) => line.includes('"e":"send"'));
  }));
  assert(sent[0]!.length > 100);
  assertEquals(sent[0], sent[1]);
});

Deno.test("one step back uses a recorded state, which is the same as the simulated one", async () => {
  const fresh = new Simulation(toSimulationOptions(RAFT_DEMO));
  await fresh.runUntil({ step: 299 });
  const output = new OwnConsole();
  const run = new ShownRun(toSimulationOptions(RAFT_DEMO), output, () => {});
  await run.goTo({ step: 300 });
  await run.goTo({ step: 299 });
  assert(run.isPast); // the simulation is still at step 300
  assertEquals(run.state, fresh.snapshot());
  await run.sync();
  assert(!run.isPast);
  assertEquals(run.state, fresh.snapshot());
});

Deno.test("seek reaches a time between two ticks of the simulation's clock", async () => {
  let rounds = 0;
  const session = new SimulatedSession(() => {
    if (++rounds > 100) throw new Error("it goes on for ever");
  });
  const run = createRun("txn-list-append", {});
  await session.load(run, { atMs: 600 }, undefined);
  const { nowMs } = await session.seek({ atMs: 470.41 - 0.001 }); // 470.40900000000005
  assertEquals(nowMs, 470.409);
});

Deno.test("help: lists all requests and replies of all workloads", async () => {
  const workloads = WORKLOADS.filter((name) => baseWorkload(name) === name);
  assertEquals(Object.keys(EXCHANGES).sort(), workloads.toSorted());
  for (const workload of workloads) {
    const run = createRun(workload, {
      nodes: 3,
      ...byForm(
        { durationMs: 2000, operations: 40 },
        { durationMs: 8000, operations: 150 },
      ),
    });
    /** The fields of each type of request and reply. */
    const seen: Record<string, string[]> = {};
    const onTrace = (line: string) => {
      const { e, src, dest, body } = JSON.parse(line);
      if (e !== "send" || !/^c\d/.test(/^n/.test(src) ? dest : src)) return;
      const { type, msg_id: _, in_reply_to: __, ...fields } = body;
      if (!/^(init|error)/.test(type)) seen[type] = Object.keys(fields).sort();
    };
    await new Simulation({ ...toSimulationOptions(run), onTrace }).run();
    const told = EXCHANGES[workload]!.flatMap(({ request, reply }) => {
      const { type, ...fields } = request;
      return [[type, fields], [`${type}_ok`, reply]] as const;
    }).map(([type, fields]) => [type, Object.keys(fields).sort()]);
    assertEquals(seen, Object.fromEntries(told), workload);
  }
});

Deno.test("links: one line per pair of nodes, and none between groups that are apart", () => {
  const nodes = ["n0", "n1", "n2", "n3"].map((id) => ({ id } as NodeView));
  const cuts = ["n1", "n2", "n3"].flatMap((id) => [
    { src: "n0", dest: id },
    { src: id, dest: "n0" },
  ]);
  const pairs = (cuts: Frame["cuts"], isApart: boolean) =>
    linksOf({ nodes, cuts }, isApart).map(({ a, b }) => `${a} ${b}`);
  const all = ["n0 n1", "n0 n2", "n0 n3", "n1 n2", "n1 n3", "n2 n3"];
  assertEquals(pairs([], false), all);
  assertEquals(pairs(cuts, false), all);
  assertEquals(pairs(cuts, true), all.slice(3));
});

Deno.test("the search for a violation in an opened run leaves a time that the user has chosen", async () => {
  const session = new UnslicedSession(() => {});
  await session.load(RAFT_DEMO, { step: 0 }, undefined);
  assertEquals((await session.survey(1)).nowMs, 0);
  await session.seek({ atMs: 1500 });
  assertEquals((await session.survey(1)).nowMs, 1500);
});

Deno.test("a delayed message goes on from where it was, also if it is delayed again", async () => {
  const session = new UnslicedSession(() => {});
  let { flying, nowMs } = await session.load(
    RAFT_DEMO,
    { atMs: 500 },
    undefined,
  );
  const { m } = flying.find(({ sentMs, arrivesMs }) =>
    sentMs < nowMs - 5 && arrivesMs > nowMs + 5
  )!;
  const places = new Map([["n0", { x: 0, y: 0 }], ["n1", { x: 300, y: 0 }]]);
  const layout = {
    width: 300,
    height: 9,
    nodeRadius: 20,
    ringRoom: 0,
    areas: [],
  };
  const partOf = () => {
    const message = flying.find((one) => one.m === m)!;
    const { x } = messagePosition(
      { ...message, src: "n0", dest: "n1" },
      nowMs,
      { ...layout, places },
    )!;
    return Math.round(x);
  };
  for (const ms of [1000, 500]) {
    const before = partOf();
    ({ frame: { flying, nowMs } } = await session.intervene({
      kind: "delay",
      message: m,
      ms,
    }));
    assertEquals(partOf(), before);
    ({ flying, nowMs } = await session.seek({ atMs: nowMs + 300 }));
    assert(partOf() > before);
  }
});

Deno.test("each single step says what happened, in both directions", async () => {
  const session = new UnslicedSession(() => {});
  await session.load(RAFT_DEMO, { step: 0 }, undefined);
  const said: (string | undefined)[] = [];
  const steps: number[] = [];
  for (let i = 0; i < 130; i++) {
    const { stepText, step } = await session.step();
    said.push(stepText);
    steps.push(step);
  }
  for (
    const text of [
      /^n\d starts\.$/,
      /^n\d gets init, and sends init_ok\.$/,
      /^init_ok of n\d arrives\.$/,
      /^n\d sends requestVote( \(only a trial\))? to n\d, n\d, n\d, n\d\.$/,
      /^init_ok of n\d arrives, and c1 sends write to n\d\.$/,
      /^c1 sends cas to n\d\.$/,
      /^n\d gets requestVote from n\d, and sends requestVoteReply \(yes\) to n\d\.$/,
    ]
  ) assert(said.some((one) => text.test(one!)), `${text} ${said}`);
  // Some steps have no event. Both directions pass over them.
  assert(steps.at(-1)! > steps.length);
  for (let i = said.length - 2; i > 50; i--) {
    const { stepText, step } = await session.back();
    assertEquals([step, stepText], [steps[i], said[i]]);
  }
  assertEquals((await session.seek({ atMs: 100 })).stepText, undefined);
});

Deno.test("the table says how often a message has arrived", async () => {
  const run = createRun("echo", { nodes: 2 });
  const session = new UnslicedSession(() => {});
  const { flying } = await session.load(run, { atMs: 1000 }, undefined);
  const { m } = flying[0]!;
  await session.intervene({ kind: "duplicate", message: m, ms: 100 });
  await session.seek({ atMs: 2000 });
  const { messages } = await session.panels({ messages: "twice" });
  assertEquals(messages!.rows.map((row) => row.m), [m]);
});

Deno.test("groups: nodes that reach each other only through others are one group, whose cut lines stay visible", () => {
  const nodes = ["n0", "n1", "n2", "n3"].map((id) => ({ id } as NodeView));
  const both = (a: string, b: string) => [
    { src: a, dest: b },
    { src: b, dest: a },
  ];
  const cuts = [
    ...["n0", "n1", "n3"].flatMap((id) => both("n2", id)),
    ...both("n0", "n3"),
  ];
  assertEquals(findConnectedGroups({ nodes, cuts }), [
    ["n0", "n1", "n3"],
    ["n2"],
  ]);
  assertEquals(
    findConnectedGroups({ nodes, cuts: both("n0", "n1") }).length,
    1,
  );
  assertEquals(
    linksOf({ nodes, cuts }, true).map(({ a, b }) => `${a} ${b}`),
    ["n0 n1", "n0 n3", "n1 n3"],
  );
});

Deno.test("groups: keep the order of the last partition, and so their names, from the first frame", async () => {
  const nodes = ["n0", "n1", "n2"].map((id) => ({ id } as NodeView));
  const cuts = ["n1", "n2"].flatMap((id) => [
    { src: "n0", dest: id },
    { src: id, dest: "n0" },
  ]);
  const names = (partition?: string[][]) =>
    partitionOf({ nodes, cuts, partition }).join(" | ");
  assertEquals(names(), "n0 | n1,n2");
  assertEquals(names([["n2", "n1"], ["n0"]]), "n2,n1 | n0");
  // Faults have made other groups since.
  assertEquals(names([["n0", "n1", "n2"]]), "n0 | n1,n2");
  assertEquals(partitionOf({ nodes, cuts: [], partition: [["n0"]] }), []);

  const groups = [["n2", "n3", "n4"], ["n0", "n1"]];
  const at = (atMs: number, groups: string[][]) =>
    ({ kind: "partition", atMs, groups }) as const;
  const interventions = [at(800, groups), at(2000, [groups.flat()])];
  const options = { ...RAFT_DEMO.options, interventions };
  const session = new UnslicedSession(() => {});
  const run = { ...RAFT_DEMO, options };
  const frame = await session.load(run, { atMs: 900 }, undefined);
  assertEquals(partitionOf(frame), groups);
  assertEquals(partitionOf(await session.seek({ atMs: 700 })), []);
});

Deno.test("the filter of messages finds formatted JSON in any case, and no times or numbers of messages", () => {
  const { trace } = new Playback({ ...options });
  const line = (m: number, message: number, msg_id: number) =>
    JSON.stringify({
      t: 99,
      e: "send",
      m,
      src: "c1",
      dest: "n0",
      body: { type: "sendAll", message, msg_id },
    });
  const recorder = new Recorder([...trace, line(0, 3, 16), line(1, 16, 4)]);
  const found = (filter: string) =>
    recorder.messages(2, filter, 10).rows.map(({ m }) => m);
  assertEquals(found('"message": 16'), [1]);
  assertEquals(found("16"), [1]);
  assertEquals(found("6"), []);
  assertEquals(found('"msg_id": 16'), [0]);
  assertEquals(found("C1 sendAll"), [1, 0]);
  assertEquals(found("99"), []);
  assertEquals(found('"m": 1'), []);
});

Deno.test("a client that gives up is marked until its next request, and the step says so", async () => {
  const session = new UnslicedSession(() => {});
  await session.load(RAFT_DEMO, { atMs: 700 }, undefined);
  await session.intervene({ kind: "partition", groups: [["n0"]] });
  const ask = { kind: "ask", client: "c2", node: "n0" } as const;
  const operation = { f: "write", key: 7, value: 77 };
  await session.intervene({ ...ask, operation });
  const at = async (atMs: number) => {
    const { unanswered, waitingClients } = await session.seek({ atMs });
    const waits = waitingClients.some(({ id }) => id === "c2");
    return [waits, unanswered.includes("c2")];
  };
  assertEquals(await at(2100), [true, false]);
  assertEquals(await at(2300), [false, true]);
  assertEquals(await at(2100), [true, false]); // after going back
  let said: string | undefined;
  let nowMs = 0;
  while (nowMs < 2300 && !said?.includes("gives up")) {
    ({ stepText: said, nowMs } = await session.step());
  }
  assertEquals(said, "A client has got no reply in time, and gives up.");
});

Deno.test("a dropped message is in the frames of its moment, also after going there, and the step names it", async () => {
  const session = new UnslicedSession(() => {});
  const { flying, nowMs } = await session.load(
    RAFT_DEMO,
    { atMs: 800 },
    undefined,
  );
  const { m, src, dest } = flying[0]!;
  const { frame } = await session.intervene({ kind: "drop", message: m });
  const lostIn = (frame: Frame) =>
    frame.lost.map((one) => [one.m, one.src, one.dest, one.part]);
  assertEquals(lostIn(frame), [[m, src, dest, 0.5]]);
  assertEquals(lostIn(await session.seek({ atMs: 900 })), []);
  assertEquals(lostIn(await session.seek({ atMs: nowMs })), [
    [m, src, dest, 0.5],
  ]);
  const body = { type: "hello", body: "{}" };
  const text = describeStep(
    [{ e: "recv", m: 1 }, { e: "send", m: 2 }, { e: "lost", m: 2 }]
      .map((one) => JSON.stringify(one)),
    (m) => ({ ...body, src: `n${m}`, dest: `n${m + 1}` }),
  );
  assert(text.endsWith(" hello from n2 to n3 is lost."), text);
});

Deno.test("only clients in the picture are marked as giving up, not those that probe the nodes", async () => {
  const session = new UnslicedSession(() => {});
  await session.load(
    createRun("broadcast", { seed: 3 }),
    { atMs: 1000 },
    undefined,
  );
  await session.intervene({ kind: "partition", groups: [["n4"]] });
  await session.intervene({ kind: "crash", node: "n4" });
  await session.intervene({ kind: "crash", node: "n0" });
  const { clients, unanswered } = await session.seek({ atMs: 23_100 });
  assertEquals(clients, ["c1", "c2", "c3", "c4", "c5"]);
  assertEquals(unanswered, []);
});

Deno.test("after a step back, a later change is still to come", async () => {
  const session = new UnslicedSession(() => {});
  const { step } = await session.load(RAFT_DEMO, { atMs: 800 }, undefined);
  await session.intervene({ kind: "crash", node: "n0" });
  await session.seek({ step: step - 1 });
  const { interventions } = await session.panels({});
  assertEquals(interventions.map(({ outcome }) => outcome), ["to come"]);
});

Deno.test("the library's nodes show their values", async () => {
  const session = new UnslicedSession(() => {});
  for (
    const [workload, text] of [
      ["g-counter", /^counter [1-9]/],
      ["pn-counter", /^counter -?[1-9]/],
      ["g-set", /^[1-9]\d* values?$/],
      ["broadcast", /^[1-9]\d* values?$/],
    ] as const
  ) {
    const { nodes } = await session.load(
      createRun(workload),
      { atMs: 5000 },
      undefined,
    );
    for (const { shown } of nodes) {
      assert(text.test(shown!), `${workload}: ${shown}`);
    }
  }
});

Deno.test("layout: a client's messages to another node don't pass behind its own", () => {
  const [nodes, clients] = [["n0", "n1", "n2"], ["c1", "c2", "c3"]];
  const things = { nodes, clients, services: [], groups: [] };
  const { places, nodeRadius } = layOut(600, 500, things);
  const at = (id: string) => places.get(id)!;
  assert(distanceFromLine(at("n2"), at("c3"), at("n1")) > 0.8 * nodeRadius);
  assert(distanceFromLine(at("n1"), at("c2"), at("n2")) > 0.8 * nodeRadius);
});

Deno.test("the console says when it leaves out lines", () => {
  const output = new OwnConsole();
  output.now = () => ({ step: 1, atMs: 1 });
  const { log } = output.createConsole(() => "n0");
  for (let i = 0; i < 20_005; i++) log(i);
  const lines = output.until(1);
  assertEquals(lines.length, 20_001);
  assertEquals(
    lines.at(-1)!.text,
    "The first 20000 lines are shown, no later ones",
  );
});

Deno.test("lesson 8: a node lacks news if all others know it", () => {
  const lacks = (...shown: string[]) =>
    lacksNews({ nodes: shown.map((shown) => ({ shown })) } as unknown as Frame);
  assert(lacks("no news yet", "knows 0"));
  assert(lacks("knows 0–3, 5", "knows 0–4"));
  assert(!lacks("knows 0–2", "knows 1"));
  assert(!lacks("knows #0", "knows #0–1", "knows #0"));
  assert(!lacks("knows 0–12", "knows 0, 2–9"));
});

Deno.test("a run that passes has a remark on values that a crash has lost, and on needless messages", () => {
  const entry = (f: string, value: unknown, result?: unknown) =>
    ({ f, value, result, status: "ok", final: f === "read" }) as HistoryEntry;
  const add = (value: number) => entry("add", value);
  const read = (result: unknown) => entry("read", undefined, result);
  const few = { messages: 30 };
  assertEquals(remarkOn([add(1), add(2), read([2, 1])], few, []), undefined);
  assertEquals(remarkOn([add(1), add(2), read(3)], few, []), undefined);
  // An unconfirmed subtraction may be the reason.
  assertEquals(remarkOn([add(3), add(-2), read(0)], few, []), undefined);
  assert(
    remarkOn([add(1), add(2), read([2])], few, [])!.includes(
      "1 of 2 confirmed values",
    ),
  );
  assert(remarkOn([add(1), add(2), read(1)], few, [])!.includes("is 1, not 3"));
  const trace = Array.from(
    { length: 500 },
    (_, m) =>
      JSON.stringify({ t: 1, e: "send", m, src: "n0", dest: "n1", body: {} }),
  );
  const many = remarkOn(
    [{ ...add(1), invokedAt: 0 }],
    { messages: 500 },
    trace,
  );
  assert(many!.includes("500 messages per request"));
});

Deno.test("the remark on nodes that answer each other's errors has a fix", () => {
  const trace = Array.from({ length: 500 }, (_, m) => {
    const [src, dest] = m % 2 === 0 ? ["n0", "n1"] : ["n1", "n0"];
    const body = { type: "error", code: 10 };
    return [
      { t: m, e: "send", m, src, dest, body },
      { t: m + 1, e: "recv", m },
    ];
  }).flat().map((event) => JSON.stringify(event));
  const history = [{ f: "add", status: "ok", invokedAt: 0 } as HistoryEntry];
  const remark = remarkOn(history, { messages: 500 }, trace);
  assert(remark?.includes("Fix: don't answer replies or errors"), remark);
});

Deno.test("in a partition, no node lies on the line between two others", () => {
  const nodes = ["n0", "n1", "n2", "n3", "n4"];
  for (let left = 1; left < 2 ** 4; left++) {
    const isLeft = (_: string, i: number) => (left >> i & 1) === 1;
    const groups = [
      nodes.filter(isLeft),
      nodes.filter((id, i) => !isLeft(id, i)),
    ];
    for (const clients of [["c1"], ["c1", "c2", "c3", "c4", "c5"]]) {
      const things = { nodes, clients, services: [], groups };
      const { places, nodeRadius } = layOut(853, 570, things);
      for (const from of groups[0]!) {
        for (const to of groups[1]!) {
          for (const id of nodes) {
            if (id === from || id === to) continue;
            const [a, b, c] = [from, to, id].map((one) => places.get(one)!);
            const away = distanceFromLine(c!, a!, b!) / nodeRadius;
            assert(away > 0.5, `${id} between ${from} and ${to}: ${away}`);
          }
        }
      }
    }
  }
});

Deno.test("a restarted node is starting until it has answered init", async () => {
  const session = new UnslicedSession(() => {});
  await session.load(createRun("broadcast"), { atMs: 2000 }, undefined);
  await session.intervene({ kind: "crash", node: "n1" });
  const { frame } = await session.intervene({ kind: "restart", node: "n1" });
  const stateIn = ({ nodes }: Frame) => nodes[1]!.state;
  assertEquals(stateIn(frame), "starting");
  assertEquals(stateIn(await session.seek({ atMs: 5000 })), "up");
});

Deno.test("a node that asks for a missing key again and again is reported", () => {
  const reply = (body: object, src = "seq-kv", dest = "n0") =>
    JSON.stringify({
      ...{ t: 1, e: "send", src, dest },
      body: { in_reply_to: 1, ...body },
    });
  const error = { type: "error", code: 20 };
  const all: string[] = Array(100).fill(reply(error));
  const reported = (trace: string[], asksForKeys = false) =>
    findMissingKey(trace, "", { clientsChooseKeys: asksForKeys })?.message
      .split(" that")[0];
  const text = "seq-kv says again and again";
  assertEquals(reported(all), text);
  assertEquals(reported(all.slice(1)), undefined);
  assertEquals(reported([...all, reply({ type: "cas_ok" })]), undefined);
  const other = reply({ type: "error", code: 22 });
  assertEquals(reported(Array(200).fill(other)), undefined);

  // Few are enough if clients get them, who didn't ask for a key.
  const passedOn = Array(5).fill([reply(error), reply(error, "n0", "c1")])
    .flat();
  assertEquals(reported(passedOn), text);
  assertEquals(reported(passedOn, true), undefined);
  assertEquals(reported(passedOn.slice(2)), undefined);

  const script = "const kv = f();\nkv.update(key, () => {});";
  const { message, line } = findMissingKey(all, script, {
    clientsChooseKeys: false,
  })!;
  assert(message.endsWith("The function of update must return the new value"));
  assertEquals(line, 2);

  const cas = reply({ type: "cas" }, "n0", "seq-kv");
  const found = findMissingKey(
    [cas, ...all],
    "kv.readOr(k, 0);\nkv.cas(k, 0, 1);",
    { clientsChooseKeys: false },
  );
  assert(
    found!.message.includes("kv.cas never does: call kv.createIfNotExists"),
  );
  assertEquals(found!.line, 2);
});

Deno.test("lesson 8: the numbers of the news have no gaps", async () => {
  const { run } = LESSONS.find(({ id }) => id === "gossip")!;
  const { history } = await new Simulation(toSimulationOptions(run)).run();
  const news = history.filter(({ f }) => f === "add").map(({ value }) => value);
  assertEquals(
    news.slice(0, 100).toSorted((a, b) => Number(a) - Number(b)),
    Array.from({ length: 100 }, (_, i) => i),
  );
});

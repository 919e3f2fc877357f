import { assert, assertEquals } from "@std/assert";
import {
  drawElectionPlan,
  drawNodeCount,
} from "../../../lib/testing/elections/draw_plan.ts";
import type { KeyRequest } from "../../../lib/testing/elections/key_request.ts";
import type { ElectionPlan } from "../../../lib/testing/elections/plan.ts";

const SEEDS = Array.from({ length: 50 }, (_, i) => 2 * i);
const PLANS = SEEDS.map((seed) => drawElectionPlan(seed));

const listRequests = ({ steps }: ElectionPlan): KeyRequest[] =>
  steps.flatMap((step) => step.kind === "request" ? step.request : []);

Deno.test("each plan ends with the demand that nodes catch up", () => {
  for (const { steps } of PLANS) {
    const last = steps.at(-1);
    assert(last?.kind === "probe" && last.needsCatchUp);
  }
});

Deno.test("a key's first request writes it, and no value is stored twice", () => {
  for (const plan of PLANS) {
    const keys = new Set<number>();
    const values: number[] = [];
    for (const request of listRequests(plan)) {
      assertEquals(keys.has(request.key), request.kind !== "write");
      keys.add(request.key);
      if (request.kind === "write") values.push(request.key);
      if (request.kind === "overwrite") values.push(request.value);
      if (request.kind === "cas") values.push(request.to);
    }
    assertEquals(new Set(values).size, values.length);
    assert(!keys.has(0), "a node may take 0 for a missing value");
    assertEquals(Math.max(...keys), plan.keyCount);
  }
});

Deno.test("a plan probes the cluster before its first fault, before the final reads, and at its end", () => {
  for (const { steps } of PLANS) {
    const firstRead = steps.findIndex((step) =>
      "isFinal" in step && step.isFinal
    );
    const kinds = [0, firstRead - 1, -1].map((i) => steps.at(i)?.kind);
    assertEquals(kinds, ["probe", "probe", "probe"]);
  }
});

Deno.test("a plan ends without delays, and reads the same keys under several leaders", () => {
  for (const plan of PLANS) {
    const lastDelay = plan.steps.findLastIndex(({ kind }) => kind === "delay");
    const [delay, ...end] = plan.steps.slice(lastDelay);
    assert(delay?.kind === "delay" && delay.share === 0);
    const keysByLeader: number[][] = [[]];
    for (const step of end) {
      if (step.kind === "cut" && step.isolates === "leader") {
        keysByLeader.push([]);
      }
      if (step.kind === "request") keysByLeader.at(-1)!.push(step.request.key);
    }
    const [keys = [], ...others] = keysByLeader;
    assert(others.length > 0);
    for (const otherKeys of others) assertEquals(otherKeys, keys);
    // Only the writes that fill a log may go unread.
    if (plan.keyCount < 100) assertEquals(keys.length, plan.keyCount);
    for (const { kind, key } of listRequests(plan)) {
      if (kind !== "write") assert(keys.includes(key));
    }
  }
});

Deno.test("the time of an election scales only the pauses, so a cut means the same steps", () => {
  const stepsOf = (electionMs: number) =>
    drawElectionPlan(8, { electionMs }).steps;
  const withoutPauses = (ms: number) =>
    stepsOf(ms).map((step) => ({ ...step, pauseMs: 0 }));
  assertEquals(withoutPauses(300), withoutPauses(3000));
  const totalPauseMs = (ms: number) =>
    stepsOf(ms).reduce((sum, step) => sum + step.pauseMs, 0);
  assert(totalPauseMs(3000) > 5 * totalPauseMs(300));
});

Deno.test("the seeds use three and five nodes", () => {
  assertEquals(new Set(SEEDS.map(drawNodeCount)), new Set([3, 5]));
});

Deno.test("any four election runs in a row have overwrites, old replies and some hundred writes", () => {
  for (let first = 0; first + 4 <= PLANS.length; first++) {
    const plans = PLANS.slice(first, first + 4);
    const steps = plans.flatMap(({ steps }) => steps);
    assert(steps.some((step) => step.kind === "cut" && step.keepsInFlight));
    assert(
      steps.some((step) => step.kind === "cut" && step.isolates === "receiver"),
    );
    assert(plans.some(({ keyCount }) => keyCount > 200));
  }
});

Deno.test("only a plan that may restart nodes does so, and some of those don't", () => {
  const hasRestart = ({ steps }: ElectionPlan) =>
    steps.some(({ kind }) => kind === "restart");
  assert(!PLANS.some(hasRestart));
  const plans = SEEDS.map((seed) => drawElectionPlan(seed, { restarts: true }));
  const count = plans.filter(hasRestart).length;
  assert(plans.length / 2 < count && count < plans.length);
});

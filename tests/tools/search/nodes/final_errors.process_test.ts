/** A search asks again after a final read has got an error, and says what its pass lacks. */
import { assertEquals } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import { type AnyNode, RpcError } from "../../../../lib/mod.ts";
import { Simulation } from "../../../../lib/testing/sim/mod.ts";
import { challengeOptions } from "../../../../lib/tools/search/nodes/challenge.ts";
import { testCommand } from "../../../support/test_command.ts";
import { test } from "../../../support/permissions.ts";
import type { FakeProgram } from "../../../support/runner/fake_machine.ts";
import { testProgram } from "../../../support/runner/test_program.ts";
import { sim } from "../../../support/search/fake_sim.ts";

/** A counter that refuses reads from its 9th second on, until a time. */
const refusing =
  (untilMs: number, code = 13, wrongBy = 0): FakeProgram => (node) => {
    let [sum, isRefusing] = [0, false];
    node.sleep(9000).then(() => isRefusing = true);
    node.sleep(untilMs).then(() => (isRefusing = false, sum += wrongBy));
    return ({ type, delta }) => {
      if (type === "add") return sum += delta, {};
      return isRefusing ? { type: "error", code, text: "no" } : { value: sum };
    };
  };

const FOREVER = 1e6;
const SEARCH = "-w g-counter --bin BIN --nodes 1 --seeds 3 --time-limit 1";

test("a search fails if a node refuses each repeat of its final read", async () => {
  const { code, text } = await sim(SEARCH, refusing(FOREVER));
  assertEquals(code, 1);
  match(
    text,
    /^Seed 1 of 3 fails: n0 refused its final "read" 5 times .*: 13: no/,
  );
  match(text, /> .* error code 13/);
});

test("a search passes if a repeat succeeds within 30 s, and checks that result", async () => {
  const late = await sim(SEARCH, refusing(39_000));
  assertEquals(late.code, 0);
  match(
    late.text,
    /^All 3 seeds passed in .* s, but 12 requests got error 13\./,
  );
  const wrong = await sim(SEARCH, refusing(20_000, 13, 1000));
  match(wrong.text, /fails: n0's final read returned/);
});

test("a missing key is an answer that leaves a node unchecked, and a test never asks again", async () => {
  const { code, text } = await sim(SEARCH, refusing(FOREVER, 20));
  assertEquals(code, 0);
  match(
    text,
    /^All 3 seeds .*, but no final read succeeded\..*\n3 requests got error 20.*\nIn seed 1, the final state of n0 was not checked/,
  );
  const line = "-w g-counter --node-count 1 --time-limit 2";
  const { passed, result } = await testProgram(line, refusing(FOREVER));
  assertEquals(
    [passed, result.history.filter(({ final }) => final).length],
    [true, 1],
  );
});

test("the simulator asks again in the same way", async () => {
  const runUntil = async (untilMs: number) => {
    const { options } = testCommand(["4", "--node-count", "1"]);
    const choices = {
      test: { ...options, nemesisIntervalMs: 100 },
      clientsPerNode: 1,
    };
    const setUp = (node: AnyNode) => {
      let [sum, isRefusing] = [0, false];
      node.after(9000, () => void (isRefusing = true));
      node.after(untilMs, () => void (isRefusing = false));
      node.on<{ delta: number }>("add", ({ body }) => (sum += body.delta, {}));
      node.on("read", () => {
        if (isRefusing) throw new RpcError(11, "no");
        return { value: sum };
      });
    };
    const planned = challengeOptions(choices, 1, [], { strict: false });
    const { history, findings } = await new Simulation({ ...planned, setUp })
      .run();
    return [
      history.filter(({ final }) => final).length,
      findings.find(({ outcome }) => outcome === "fail")?.kind,
    ];
  };
  assertEquals(await runUntil(9001), [1, undefined]);
  assertEquals(await runUntil(20_000), [2, undefined]);
  assertEquals(await runUntil(FOREVER), [5, "unavailable"]);
});

test("a search's JSON and first line have its reservations", async () => {
  const ids: FakeProgram = (node) => {
    let count = 0;
    return () => ({ id: `${node.id}-${count++}` });
  };
  const kindsAfter = async (flags: string) => {
    const { text } = await sim(`2 --bin BIN ${flags} --json`, ids);
    return JSON.parse(text).reservations.map(({ kind }: { kind: string }) =>
      kind
    );
  };
  assertEquals(await kindsAfter("--seeds 2"), []);
  assertEquals(await kindsAfter("--seed 1 --nodes 2"), [
    "other-size",
    "changed-options",
  ]);
  doesNotMatch(
    (await sim("2 --bin BIN --seeds 2", ids)).text,
    / s, (but|with) /,
  );
});

test("a search says if none of its seeds has split the cluster", async () => {
  const chatty: FakeProgram = (node) => {
    let count = 0;
    return ({ type }) => {
      if (type !== "generate") return new Promise(() => {});
      node.send(node.peers[0]!, { type: "hello" });
      return { id: `${node.id}-${count++}` };
    };
  };
  const whole = await sim("2 --bin BIN --seed 1 --only-faults none", chatty);
  match(
    whole.text,
    /, but no partition cut the cluster in two\..*\n.*Try more seeds/,
  );
  doesNotMatch((await sim("2 --bin BIN --seeds 6", chatty)).text, /in two/);
});

test("a hint of a strict check is a search's reservation about a mistake", async () => {
  const forgetful: FakeProgram = () => ({ txn }) => ({ txn });
  const { text } = await sim("6a --bin BIN --seeds 2 --json", forgetful);
  const { reservations: [first], text: lines } = JSON.parse(text);
  assertEquals(first.kind, "mistake");
  match(lines[0], /, with \d hints?\./);
  match(lines[1], /^Hint: in seed 1, .* only with --strict\.$/);
});

/** `gyre sim --bin` with nodes that serve only after an election. */
import { assert, assertEquals } from "@std/assert";
import type {
  FakeProgram,
  Fields,
} from "../../../support/runner/fake_machine.ts";
import { test } from "../../../support/permissions.ts";
import { assertMatch, sim } from "../../../support/search/fake_sim.ts";

const KV = "-w lin-kv --bin BIN --nodes 1";
const NO_LEADER = { type: "error", code: 11, text: "no leader yet" };

/** A store that answers with `early` until its election is over. */
const elected =
  (
    electionMs: number,
    { early = NO_LEADER as Fields | Promise<Fields>, offset = 0 } = {},
  ): FakeProgram =>
  (node) => {
    const data = new Map<unknown, unknown>();
    let isLeader = false;
    node.sleep(electionMs).then(() => isLeader = true);
    return ({ type, key, value, from, to }) => {
      if (!isLeader) return early;
      if (type !== "write" && !data.has(key)) {
        return { type: "error", code: 20 };
      }
      if (type === "read") return { value: data.get(key) };
      if (type === "cas" && data.get(key) !== from) {
        return { type: "error", code: 22 };
      }
      data.set(key, (value ?? to) + offset);
      return {};
    };
  };

const CASES = {
  "refuses requests for 3 s": elected(3000),
  "refuses them for 20 s": elected(20_000),
  "drops them for 3 s": elected(3000, { early: new Promise(() => {}) }),
};

for (const [name, program] of Object.entries(CASES)) {
  test(`sim --bin: most requests succeed if a node ${name}`, async () => {
    const { code, text } = await sim(`${KV} --seeds 12`, program);
    const [, ok, sent] = /(\d+) of (\d+) requests succeeded/.exec(text) ?? [];
    assert(2 * Number(ok) > Number(sent), text);
    assertMatch(text, /most seeds wait \d+ s before their first request/);
    assertEquals(code, 0);
  });
}

test("sim --bin: a single seed passes, too, and so does one in real time", async () => {
  for (const flags of ["--seed 2", "--seed 10", "--seed 2 --real-time"]) {
    const { text } = await sim(`${KV} ${flags}`, elected(3000));
    assertMatch(text, /^Seed \d+ passed .* [1-9]\d* of \d+ requests/);
  }
});

test("sim --bin: a node that never serves fails, after it was asked again", async () => {
  const { code, text } = await sim(`${KV} --seed 2`, elected(1e9));
  assertEquals(code, 1);
  assertMatch(text, /^Seed 2 fails: none of [^]*\nGyre also asked for 32 s/);
});

test("sim --bin: a bug after the election shrinks, and its command has the wait", async () => {
  const wrong = elected(3000, { offset: 100 });
  const { text } = await sim(`${KV} --seed 2`, wrong);
  assertMatch(text, /Smallest failing run: 1 node, 2 requests/);
  const [, line] = /Repeat: sim (.* --wait 7000.*)/.exec(text)!;
  assertEquals((await sim(line!, wrong)).code, 1);
});

test("sim --bin: if all writes are refused, the verdict blames them, and not the requests that then find no key", async () => {
  const readOnly: FakeProgram = () => ({ type }) =>
    type === "write" ? NO_LEADER : { type: "error", code: 20 };
  const { text } = await sim(`${KV} --seeds 3`, readOnly);
  assertMatch(text, /^Seed 1 of 3 fails: none of 1 "write" succeeded/);
});

/** `Gossip` and the fan-outs share no data with their callers. */
import { assert, assertEquals } from "@std/assert";
import {
  chunks,
  Gossip,
  type GossipOptions,
  rpcAll,
  rpcHedged,
  rpcQuorum,
  star,
} from "../../../lib/mod.ts";
import { type Body, TestNode } from "../../../lib/testing/unit/mod.ts";
import {
  assertNothingShared,
  type Caller,
} from "../../support/careless_caller.ts";
import fc from "../../support/fast_check.ts";

type Item = { id: number };

/** Returns the options for a set of items, whose functions hold all that they see. */
function itemSet(caller: Caller, splits: boolean): GossipOptions<Item[]> {
  const ids = new Set<number>();
  const options: GossipOptions<Item[]> = {
    merge(items) {
      const added = caller.holds(items).filter(({ id }) => !ids.has(id));
      for (const { id } of added) ids.add(id);
      return added.length > 0 ? caller.holds(added) : undefined;
    },
    join: (a, b) => caller.holds([...caller.holds(a), ...caller.holds(b)]),
    full: () =>
      ids.size > 0 ? caller.holds([...ids].map((id) => ({ id }))) : undefined,
    topology: (nodeId, nodeIds) =>
      caller.holds(star()(nodeId, caller.holds(nodeIds))),
    maxParts: 2,
  };
  if (splits) {
    options.split = (items, max) =>
      caller.holds(chunks(caller.holds(items), max));
  }
  return options;
}

const ITEMS = fc.array(fc.record({ id: fc.nat(40) }), { maxLength: 4 });
const GOSSIP_STEP = fc.oneof(
  fc.record({ add: ITEMS }),
  fc.record({ waitMs: fc.constantFrom(200, 900) }),
  fc.record({
    src: fc.constantFrom("n2", "n3"),
    epoch: fc.constantFrom(1, 1, 2), // a change is a restart
    delta: ITEMS,
  }),
);

Deno.test("Gossip sends the same messages if its caller changes each update and its options", async () => {
  const steps = fc.array(GOSSIP_STEP, { minLength: 4, maxLength: 12 });
  const property = fc.property(
    steps,
    fc.boolean(),
    async (steps, splits) => {
      await assertNothingShared(async (caller) => {
        const test = new TestNode(() => {});
        const options = caller.holds(itemSet(caller, splits));
        const gossip = new Gossip(test.node, options);
        for (const [batch, step] of structuredClone(steps).entries()) {
          caller.movesOn();
          if ("add" in step) gossip.add(caller.holds(step.add));
          else if ("waitMs" in step) test.clock.advance(step.waitMs);
          else {
            const { src, ...body } = step;
            await test.deliver({
              src,
              body: { type: "gossip", batch, ...body },
            });
          }
        }
        caller.movesOn();
        test.clock.advance(2000);
        return [test.messages, test.logged];
      });
    },
  );
  await fc.assert(property, { numRuns: 50 });
});

/** Returns a hub whose state is a list of numbers, and the updates that it sends. */
function numberGossip(overrides: Partial<GossipOptions<number[]>>) {
  const test = new TestNode(() => {});
  const state: number[] = [];
  const gossip = new Gossip<number[]>(test.node, {
    merge(numbers) {
      state.push(...numbers);
      return numbers;
    },
    join: (a, b) => [...a, ...b],
    full: () => state.length > 0 ? state : undefined,
    ...overrides,
  });
  function sentUpdates() {
    test.clock.advance(200);
    return test.sent().map(({ body }) => body.delta);
  }
  return { test, state, gossip, sentUpdates };
}

Deno.test("Gossip: `join` may change its arguments, although several peers get the updates", () => {
  const { gossip, sentUpdates } = numberGossip({
    join(a, b) {
      a.push(...b.splice(0));
      return a;
    },
  });
  for (const number of [1, 2, 3]) gossip.add([number]);
  assertEquals(sentUpdates(), [[1, 2, 3], [1, 2, 3]]);
});

Deno.test("Gossip: `split` may empty its argument, although `full` returns the state itself", () => {
  const { state, gossip, sentUpdates } = numberGossip({
    split: (numbers) => [numbers.splice(0)],
  });
  state.push(1);
  gossip.add([2]);
  assertEquals([sentUpdates(), state], [[[1, 2], [1, 2]], [1, 2]]);
});

Deno.test("Gossip: `merge` may change its argument without affecting the caller of `add`", () => {
  const { gossip } = numberGossip({ merge: (numbers) => numbers.splice(0) });
  const update = [1];
  gossip.add(update);
  assertEquals(update, [1]);
});

Deno.test("Gossip: a topology may sort the ids in place, and reuse its result", () => {
  const result = { peers: [] as string[], delayMs: 1 };
  const { test, gossip } = numberGossip({
    topology(_, nodeIds) {
      result.peers.splice(0, 1, (nodeIds as string[]).reverse()[0]!);
      return result;
    },
  });
  gossip.add([1]);
  test.clock.advance(1);
  assertEquals(test.sent().map(({ dest }) => dest), ["n3"]);
});

Deno.test("Gossip: local updates need not be JSON, and the options may be an object with methods", () => {
  class Update {
    constructor(readonly numbers: Iterable<number>) {}
    toJSON = () => [...this.numbers];
  }
  class State {
    #numbers: number[] = [];
    merge(update: Update | Set<number>) {
      assert(update instanceof Set);
      this.#numbers.push(...update);
      return new Update(update);
    }
    join = (a: Update, b: Update) => new Update([...a.toJSON(), ...b.toJSON()]);
    full() {
      return this.#numbers.length > 0 ? new Update(this.#numbers) : undefined;
    }
  }
  const test = new TestNode(() => {}, { nodeIds: ["n1", "n2"] });
  const options = new State() as GossipOptions<unknown>;
  const gossip = new Gossip(test.node, options);
  gossip.add(new Set([1]));
  gossip.add(new Set([2]));
  test.clock.advance(200);
  assertEquals(test.sent().map(({ body }) => body.delta), [[1, 2]]);
});

const FAN_OUTS = {
  rpcAll,
  rpcQuorum:
    ((node, dests, body, options) =>
      rpcQuorum(node, dests, body, 2, options)) as typeof rpcAll<Body>,
  rpcHedged,
};

for (const [name, fanOut] of Object.entries(FAN_OUTS)) {
  Deno.test(`${name} has the same outcome if its caller changes the arguments during the call`, async () => {
    const replyTypes = fc.array(fc.constantFrom("ask_ok", "error", "none"), {
      minLength: 3,
    });
    const property = fc.property(
      fc.jsonValue(),
      replyTypes,
      async (value, types) => {
        await assertNothingShared(async (caller) => {
          const test = new TestNode(() => {});
          const dests = ["n2", "n3", "n4"];
          const outcome = (fanOut as typeof rpcHedged<Body>)(
            test.node,
            caller.holds([...dests]),
            caller.holds({ type: "ask", value: structuredClone(value) }),
            caller.holds({ timeoutMs: 500 }),
          ).catch(String);
          caller.movesOn();
          test.clock.advance(200);
          for (const [i, { dest, body }] of test.sent().entries()) {
            if (types[i] === "none") continue;
            const reply = { type: types[i]!, in_reply_to: body.msg_id! };
            await test.deliver({ src: dest, body: reply });
          }
          test.clock.advance(500);
          return [await outcome, test.messages];
        });
      },
    );
    await fc.assert(property, { numRuns: 20 });
  });
}

/** Nodes that flood each other, and correct nodes that send as much. */
import { assert, assertEquals } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import {
  broadcast,
  every,
  refusing,
  tellAll,
} from "../../support/report/advice_nodes.ts";
import { isFull } from "../../support/form.ts";
import type { FakeProgram } from "../../support/runner/fake_machine.ts";
import { testProgram } from "../../support/runner/test_program.ts";

const VIRTUAL = "3b --virtual-time --time-limit 2 --recovery-time 1";

/** Forwards each value to the nodes that `choose` picks, even a value that it already has. */
const forwarding =
  (
    choose: (peers: string[], src: string, id: string) => string[],
  ): FakeProgram =>
  (node) => {
    const values = new Set<number>();
    return ({ type, message }, src) => {
      if (type === "read") return { messages: [...values] };
      values.add(message);
      for (const peer of choose(node.peers, src, node.id)) {
        node.send(peer, { type: "gossip", message, from: node.id });
      }
      return type === "gossip" ? new Promise(() => {}) : {};
    };
  };

function circleIn(text: string): string[] {
  const [, circle] =
    /\nCause: The same "gossip" goes round and round: (.*)\.\n/.exec(text) ??
      [];
  assert(circle, text);
  return circle.split(" → ");
}

for (const latency of [0, 100]) {
  Deno.test(`flood: it ends the test, and its circle never returns to the sender if the nodes don't, with latency ${latency}`, async () => {
    const skipping = forwarding((peers, src) =>
      peers.filter((id) => id !== src)
    );
    const { text, verdict, result } = await testProgram(
      `${VIRTUAL} --latency ${latency}`,
      skipping,
    );
    assertEquals(verdict, "unknown");
    assert(result.messageCount < 20_000);
    const circle = circleIn(text);
    assertEquals(circle[0], circle.at(-1));
    assert(circle.every((id, i) => id !== circle[i + 2]), text);
  });
}

Deno.test("flood: a copy that a node sends to itself is no circle if the node skips the sender", async () => {
  const line = `${VIRTUAL} --latency 20`;
  const skipping = forwarding((peers, src, id) =>
    [id, ...peers].filter((one) => one !== src)
  );
  const { text } = await testProgram(line, skipping);
  assert(new Set(circleIn(text)).size > 1, text);
});

Deno.test("flood: two nodes that answer each other's copy are a circle", async () => {
  const { text } = await testProgram(
    `3b --virtual-time --node-count 2 --latency 20 --time-limit 1`,
    forwarding((peers) => peers),
  );
  match(text, /round and round: (n\d) → n\d → \1\./);
});

Deno.test("flood: one that takes other links each time ends when time stands still", async () => {
  let turn = 0;
  const some = forwarding((peers) =>
    [0, 1].map((i) => peers[(turn++ * 7 + i * turn) % 11 % peers.length]!)
  );
  const { text, result } = await testProgram(VIRTUAL, some);
  match(text, /too many to simulate\.\n[^]*\nCause: /);
  assert(result.messageCount < 70_000);
});

Deno.test(
  "flood: one whose messages all differ ends when their number explodes",
  { ignore: !isFull },
  async () => {
    let trace = 0;
    const counting: FakeProgram = (node) => ({ type, message }) => {
      if (type === "read") return { messages: [] };
      for (const peer of node.peers.slice(0, 2)) {
        node.send(peer, { type: "gossip", message, trace: trace++ });
      }
      return type === "gossip" ? new Promise(() => {}) : {};
    };
    const { text, result } = await testProgram(
      `${VIRTUAL} --latency 20`,
      counting,
    );
    match(text, /too many to simulate/);
    assert(result.messageCount < 140_000);
  },
);

Deno.test("flood: it is also the cause of a reply that comes too late", async () => {
  const waiting: FakeProgram = (node) => {
    const handle = forwarding((peers) => peers)(node);
    return async (body, src) => {
      const reply = await handle(body, src);
      if (body.type === "broadcast") await node.sleep(6000);
      return reply;
    };
  };
  const { text } = await testProgram(
    "3b --node-count 2 --latency 20 --time-limit 3",
    waiting,
  );
  circleIn(text);
  match(text, /only after 6\.\d+ s/);
});

Deno.test("flood: a message with a limit on its hops is in no circle", async () => {
  const limited: FakeProgram = (node) => {
    const values = new Set<number>();
    return async ({ type, message, hops = 0 }) => {
      if (type === "read") return { messages: [...values] };
      values.add(message);
      await node.sleep(values.size % 3 + node.id.charCodeAt(1) * hops % 2);
      for (const peer of hops < 5 ? node.peers : []) {
        node.send(peer, { type: "gossip", message, hops: hops + 1 });
      }
      return type === "gossip" ? new Promise(() => {}) : {};
    };
  };
  const { text } = await testProgram(VIRTUAL, limited);
  match(text, /: passed/);
  doesNotMatch(text, /round and round/);
});

for (const latency of [0, 10, 1000]) {
  Deno.test(`flood: errors that answer errors end the test, with latency ${latency}`, async () => {
    const { text, verdict } = await testProgram(
      `3b --virtual-time --time-limit 5 --latency ${latency}`,
      refusing((type) => type === "tell_ok" || type === "error"),
    );
    assertEquals(verdict, "unknown");
    match(
      text,
      /flood of errors[^]*\nCause: Errors answer errors without end: (n\d) → n\d → \1/,
    );
  });
}

Deno.test("flood: errors that answer only replies end by themselves", async () => {
  const { text } = await testProgram(
    "3b --virtual-time --rate 50",
    refusing((type) => type === "tell_ok"),
  );
  match(text, /: passed/);
  doesNotMatch(text, /Errors answer/);
});

/** Sends each value to each peer on a ticker. */
const ticker = (tickMs: number): FakeProgram => (node) => {
  const values = new Set<number>();
  (async () => {
    for (;;) {
      await node.sleep(tickMs);
      for (const peer of node.peers) {
        for (const message of values) {
          node.send(peer, { type: "gossip", message });
        }
      }
    }
  })();
  return ({ type, message }) => {
    if (type === "read") return { messages: [...values] };
    values.add(message);
    return type === "gossip" ? new Promise(() => {}) : {};
  };
};

for (
  const [nodes, tickMs, latency] of [
    [5, 5, 0],
    [5, 1, 0],
    [3, 1, 0],
    [2, 1, 0],
    [2, 1, 20],
  ] as const
) {
  Deno.test(`flood: ${nodes} nodes that gossip every ${tickMs} ms with latency ${latency} finish, and are no circle`, async () => {
    const seconds = 3 * tickMs / (nodes * (nodes - 1));
    const { text, result } = await testProgram(
      `3b --virtual-time --node-count ${nodes} --latency ${latency} --time-limit 0.1 --rate 100 --recovery-time ${seconds}`,
      ticker(tickMs),
    );
    assert(result.messageCount > 8192, text);
    match(text, /: passed/);
    doesNotMatch(text, /round and round/);
  });
}

Deno.test("flood: copies that die out are no circle", async () => {
  const { text } = await testProgram(
    "3b --node-count 2 --latency 5 --time-limit 1",
    (node) => {
      const counts: number[] = [];
      return broadcast((_, message) => {
        counts[message] = (counts[message] ?? 0) + 1;
        if (counts[message] < 200) tellAll(node, message);
      }, true)(node);
    },
  );
  match(text, /Hint: The nodes sent \d+ messages per request/);
  doesNotMatch(text, /round and round/);
});

Deno.test("flood: the gaps within bursts are no interval", async () => {
  const { text } = await testProgram(
    "3b --time-limit 1",
    broadcast((node, message) => {
      every(node, 1000, async () => {
        for (let i = 0; i < 20; i++) {
          await node.sleep(2).then(() => tellAll(node, message));
        }
      });
    }),
  );
  match(text, /sent the same "tell"/);
  doesNotMatch(text, /Fix:/);
});

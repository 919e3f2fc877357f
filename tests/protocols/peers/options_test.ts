/** Each option of `Gossip`, `star` and `broadcast` has its effect. */
import { assertEquals } from "@std/assert";
import {
  broadcast,
  type BroadcastAim,
  chunks,
  Gossip,
  type GossipOptions,
  type GossipPeers,
  star,
  type StarOptions,
} from "../../../lib/mod.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

type Options = GossipOptions<number[]>;

/**
 * A hub adds two updates, and receives a third at 300 ms. Returns its messages within
 * 1.3 s, none of which is acknowledged.
 */
function messagesWith(options: Partial<Options>): string[] {
  const { node, clock } = new TestNode(() => {}, { nodeIds: ["n1", "n2"] });
  const messages: string[] = [];
  node.connect({
    send(line) {
      const { type, delta, acks } = JSON.parse(line).body;
      messages.push(`${clock.now()} ${type} ${acks ? "ack" : delta}`);
    },
  });
  const gossip = new Gossip<number[]>(node, {
    merge: (numbers) => numbers,
    join: (a, b) => [...a, ...b],
    full: () => undefined,
    ...options,
  });
  gossip.add([1]);
  gossip.add([2]);
  clock.advance(300);
  const body = {
    type: options.type ?? "gossip",
    epoch: 1,
    batch: 0,
    delta: [3],
  };
  node.receive(JSON.stringify({ src: "n2", dest: "n1", body }));
  clock.advance(1000);
  return messages;
}

Deno.test("Gossip: by default, it sends after 200 ms, acknowledges within 500, and repeats after 800", () => {
  assertEquals(messagesWith({}), [
    "200 gossip 1,2",
    "800 gossip ack",
    "1200 gossip 1,2",
  ]);
});

/** Options, and a message that only they lead to. */
const GOSSIP_EFFECTS: Record<keyof Options, [Partial<Options>, string]> = {
  merge: [{ merge: (numbers) => numbers.map((n) => -n) }, "200 gossip -1,-2"],
  join: [{ join: (_, newer) => newer }, "200 gossip 2"],
  split: [{ split: (numbers) => chunks(numbers, 1) }, "200 gossip 1"],
  maxParts: [{ split: chunks, maxParts: 1 }, "200 gossip 1"],
  full: [{ full: () => [7] }, "200 gossip 7"],
  topology: [{ topology: star({ hubDelayMs: 30 }) }, "30 gossip 1,2"],
  type: [{ type: "news" }, "800 news ack"],
  ackMs: [{ ackMs: 50 }, "350 gossip ack"],
  retryMs: [{ retryMs: 700 }, "1050 gossip 1,2"],
};

for (const [name, [options, message]] of Object.entries(GOSSIP_EFFECTS)) {
  Deno.test(`Gossip respects \`${name}\``, () => {
    const matches = messagesWith(options).filter((sent) => sent === message);
    assertEquals(matches, [message]);
  });
}

/** A node, and its peers if the option is 2. */
const STAR_EFFECTS: Record<keyof StarOptions, [string, GossipPeers]> = {
  hubs: ["n3", { peers: ["n1", "n2"], delayMs: 1 }],
  hubDelayMs: ["n1", { peers: ["n2", "n3"], delayMs: 2 }],
  leafDelayMs: ["n3", { peers: ["n1"], delayMs: 2 }],
};

for (const [name, [nodeId, peers]] of Object.entries(STAR_EFFECTS)) {
  Deno.test(`star respects \`${name}\``, () => {
    assertEquals(star({ [name]: 2 })(nodeId, ["n1", "n2", "n3"]), peers);
  });
}

const SENDS_WITHIN_200_MS: Record<BroadcastAim, boolean> = {
  speed: true,
  thrift: false,
};

Deno.test("broadcast's `aim` sets the time for which the hub collects messages", async () => {
  for (const [aim, expected] of Object.entries(SENDS_WITHIN_200_MS)) {
    const test = new TestNode((node) =>
      broadcast(node, { aim: aim as BroadcastAim })
    );
    await test.deliver({ src: "c1", body: { type: "broadcast", message: 7 } });
    test.clock.advance(200);
    assertEquals(test.sent().length > 0, expected);
  }
});

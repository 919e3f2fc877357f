import { assert, assertEquals } from "@std/assert";
import { chunks } from "../../../lib/protocols/peers/gossip.ts";
import {
  type GossipBody,
  GossipLink,
} from "../../../lib/protocols/peers/gossip_link.ts";
import { TestNode } from "../../../lib/testing/unit/mod.ts";

const range = (length: number) => Array.from({ length }, (_, i) => i);

/** Creates a link to a peer, with room for two numbers in a message. */
function setUp({ state = [] as number[], isKnown = true } = {}) {
  const { node, clock } = new TestNode(() => {});
  const bodies: Omit<GossipBody<number[]>, "epoch">[] = [];
  const link = new GossipLink<number[]>(node, {
    join: (a, b) => [...a, ...b],
    split: chunks,
    full: () => state.length > 0 ? state : undefined,
    copy: structuredClone,
  }, {
    epoch: 1,
    retryMs: 100,
    maxParts: 2,
    send: ({ epoch: _, ...body }) => bodies.push(body),
  });
  assertEquals(link.canSend, false);
  link.isPeer = true;
  if (isKnown) link.updatePeer({ epoch: 2, far: true });
  const sent = () => bodies.splice(0);
  const send = (...update: number[]) => {
    if (update.length > 0) link.queue(update);
    link.send();
    return sent();
  };
  const retry = () => {
    clock.advance(100);
    link.tick();
    return sent();
  };
  return { link, clock, state, sent, send, retry };
}

Deno.test("GossipLink: a batch is urgent if more updates wait", () => {
  assertEquals(setUp().send(1, 2, 3), [
    { batch: 0, delta: [1, 2], urgent: true },
    { batch: 1, delta: [3] },
  ]);
});

Deno.test("GossipLink: greets an unknown peer before a large state, and then sends ten batches at a time", () => {
  const { link, send, sent } = setUp({ state: range(24), isKnown: false });
  assertEquals(send(), [{ batch: 0, delta: undefined, urgent: true }]);
  link.updatePeer({ epoch: 2 });
  link.receiveAcks([0]);
  assertEquals([sent().length, link.unacknowledgedCount], [10, 12]);
  link.receiveAcks(range(11));
  assertEquals(sent().map(({ delta }) => delta), [[20, 21], [22, 23]]);
});

Deno.test("GossipLink: beyond ten collected messages, it keeps nothing and sends the state", () => {
  const { link, state, send } = setUp();
  link.queue(range(20));
  assertEquals(link.unacknowledgedCount, 10);
  link.queue([20]);
  link.queue([21]);
  assertEquals(link.unacknowledgedCount, 0);
  state.push(7);
  assertEquals(send(), [{ batch: 0, delta: [7] }]);
});

Deno.test("GossipLink: repeats one merged batch under one number, and keeps the order of the rest", () => {
  const { link, send, sent, retry } = setUp({ isKnown: false });
  link.greetIfUnknown();
  send(1);
  send(2, 3);
  link.queue([4]);
  const merged = [{ batch: 3, delta: [1, 2], urgent: true }];
  assertEquals(
    [retry(), retry(), retry(), link.isUnreachable],
    [merged, merged, merged, false],
  );
  assertEquals([retry(), link.isUnreachable], [merged, true]);
  link.receiveAcks([3]);
  assertEquals(sent(), [{ batch: 4, delta: [3, 4] }]);
});

Deno.test("GossipLink: gives up a half-sent state if the peer is silent", () => {
  const { link, send, retry } = setUp({ state: range(22) });
  send();
  assertEquals(
    [retry(), link.unacknowledgedCount],
    [[{
      batch: 10,
      delta: undefined,
      urgent: true,
    }], 1],
  );
});

Deno.test("GossipLink: a former peer is probed without updates", () => {
  const { link, send, retry } = setUp();
  send(1);
  link.isPeer = false;
  const probe = [{ batch: 1, delta: undefined, urgent: true, far: true }];
  assertEquals([retry(), retry()], [probe, probe]);
});

Deno.test("GossipLink: a tick drops unsent updates only for a former peer", () => {
  const { link } = setUp();
  link.queue([1]);
  link.tick();
  assertEquals(link.unacknowledgedCount, 1);
  link.isPeer = false;
  link.tick();
  assertEquals(link.unacknowledgedCount, 0);
});

Deno.test("GossipLink: a peer's restart clears the link, and an empty state is not sent", () => {
  const { link, send, sent, retry } = setUp();
  send(1);
  retry();
  link.queue([2]);
  assert(link.updatePeer({ epoch: 3 }));
  assertEquals([link.unacknowledgedCount, link.canSend], [0, true]);
  link.sendState();
  assertEquals(sent(), []);
});

Deno.test("GossipLink: an update takes acknowledgements along, and cancels their timer", () => {
  const { link, clock, send } = setUp();
  link.acknowledge(5, 50);
  assertEquals(
    [send(1), clock.timers],
    [[{
      batch: 0,
      delta: [1],
      acks: [5],
      of: 2,
    }], 0],
  );
});

Deno.test("GossipLink: an update may have more parts than a call can have arguments", () => {
  const { link, state, send } = setUp();
  link.queue(range(400_000));
  state.push(7);
  assertEquals(send(), [{ batch: 0, delta: [7] }]);
});

/** Nodes for the fake machine, put together from traits. */
import type { Site } from "../../../lib/tools/languages/runtime.ts";
import type { Random } from "../../../lib/util/random.ts";
import type { Fields } from "../runner/fake_machine.ts";
import type { Host, Program } from "./fake_machine.ts";

export const LEAKS = [
  "callback", // a callback has no deadline
  "table-entry", // an expired callback leaves its entry in a table
  "after-deadline", // an expired callback leaves a record
  "thread", // an expired callback leaves its thread
  "file",
  "library", // a leaky library keeps the callback
  "never-answered", // as "library", and peers never reply
  "goroutine", // each new value leaves a goroutine
  "forwarder", // each value that comes from a peer leaves a goroutine
  "read",
  "tick",
  "outage", // reads wait for a message from a peer
] as const;

export interface Traits {
  leak?: typeof LEAKS[number] | undefined;
  /** The size of each leaked object. */
  leakBytes: number;
  /** A node sends each value once, until it is acknowledged, or in batches until they are. */
  spreads: "never" | "once" | "retries" | "batches";
  /** The time between two attempts or batches. */
  intervalMs: number;
  deadlineMs: number;
  /** Whether a deadline counts ticks, and so ignores the time for which the node is stopped. */
  countsTicks: boolean;
  valueBytes: number;
  /** Whether a value from a later attempt is allocated in another line. */
  movesData: boolean;
  /** Whether the values of each node's clients also have a log of their own, on each node. */
  logsOrigins: boolean;
  /** Whether callbacks are allocated in the same line as values. */
  sharesLine: boolean;
  /** The number of recent requests that the node remembers. */
  limit: number;
  /** The size of the log entry that each election adds; 0 without elections. */
  electionBytes: number;
}

export const PLAIN: Traits = {
  leakBytes: 100,
  spreads: "retries",
  intervalMs: 1000,
  deadlineMs: 1000,
  countsTicks: false,
  valueBytes: 16,
  movesData: false,
  logsOrigins: false,
  sharesLine: false,
  limit: 0,
  electionBytes: 0,
};

export function randomTraits(random: Random): Traits {
  const leak = random.chance(0.5) ? random.pick(LEAKS) : undefined;
  const needsPeers = leak && !["read", "tick", "goroutine"].includes(leak);
  const spreads = random.pick(["once", "retries", "batches"] as const);
  return {
    leak,
    leakBytes: random.pick([100, 300, 1200]),
    spreads: !needsPeers && random.chance(0.2) ? "never" : spreads,
    intervalMs: random.pick([700, 1000, 2000, 5000, 20_000]),
    deadlineMs: 1000 * (1 + random.int(100)),
    countsTicks: random.chance(0.2),
    valueBytes: random.pick([8, 40, 300]),
    movesData: random.chance(0.3),
    logsOrigins: random.chance(0.3),
    sharesLine: random.chance(0.2),
    limit: random.chance(0.2) ? random.pick([10, 100, 300]) : 0,
    electionBytes: random.chance(0.2) ? random.pick([40, 80]) : 0,
  };
}

const at = (line: number, rest?: Site): Site => (
  { file: "node.go", line, ...rest }
);
const VALUE = at(1);
const LATE_VALUE = at(2);
const VALUES = at(3);
const LOG = at(4);
const CALLBACK = at(5);
const CALLBACKS = at(6);
const RECENT = at(7);
const ELECTION = at(8);
const LEAKED = at(9);
const GOROUTINE = at(10, { unit: "goroutine" });
const LIBRARY = at(11, {
  calls: "github.com/jepsen-io/maelstrom/demo/go.(*Node).RPC",
});
const TICK_MS = 500;
const ELECTION_MS = 1500;

export function programOf(traits: Traits): Program {
  return (host) => {
    const { leak, leakBytes, limit } = traits;
    const { heap } = host;
    const rpcs = callbacksOf(host, traits);
    const store = storeOf(host, traits);
    const spread = spreaderOf(host, traits, rpcs.call);
    const heard = electionsOf(host, traits);
    const recent: (() => void)[] = [];
    const recentTable = heap.table(RECENT, 24);
    const waitingReads: (() => void)[] = [];
    if (leak === "tick") {
      host.every(TICK_MS, () => heap.allocate(LEAKED, 2 * leakBytes));
    }
    if (leak === "outage") {
      host.every(TICK_MS, () => host.send(host.peers[0]!, { type: "ping" }));
    }
    return (body, src) => {
      const reply = () =>
        host.send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id });
      if (body.in_reply_to) return rpcs.answer(body.in_reply_to);
      if (body.type === "beat") return heard();
      if (body.type === "ping") return host.send(src, { type: "pong" });
      if (body.type === "pong") {
        return waitingReads.splice(0).forEach((free) => free());
      }
      if (body.type === "gossip") {
        const fresh = store(body.values, src, body.isRepeated);
        if (leak === "forwarder") {
          fresh.forEach(() => heap.allocate(GOROUTINE, 2048));
        }
        return leak === "never-answered" ? undefined : reply();
      }
      if (limit > 0) {
        recentTable(recent.push(heap.allocate(RECENT, 32)));
        if (recent.length > limit) recent.shift()!();
      }
      const value = body.message ?? body.msg;
      if (value !== undefined) {
        store([value], host.id, false).forEach(spread);
        if (leak === "goroutine") heap.allocate(GOROUTINE, 2048);
      } else if (leak === "read") heap.allocate(LEAKED, leakBytes);
      else if (leak === "outage") {
        waitingReads.push(heap.allocate(LEAKED, leakBytes));
      }
      reply();
    };
  };
}

/** Returns a function that stores values, and returns the new ones. */
function storeOf({ heap, id }: Host, traits: Traits) {
  const values = new Set<number>();
  const table = heap.table(VALUES, 8);
  const logged = new Set<string>();
  return (batch: number[], origin: string, isRepeated: boolean) => {
    const fresh = batch.filter((value) => !values.has(value));
    const site = isRepeated && traits.movesData ? LATE_VALUE : VALUE;
    for (const value of fresh) {
      values.add(value);
      heap.allocate(site, traits.valueBytes);
    }
    table(values.size);
    // A peer's log is copied whole, also its values that this node has from a client.
    for (
      const value of !traits.logsOrigins ? [] : origin === id ? fresh : batch
    ) {
      if (logged.has(`${origin} ${value}`)) continue;
      logged.add(`${origin} ${value}`);
      heap.allocate(LOG, 40);
    }
    return fresh;
  };
}

type Call = (peer: string, body: Fields, onReply: () => void) => void;

function callbacksOf(host: Host, traits: Traits) {
  const { leak, leakBytes, deadlineMs, countsTicks } = traits;
  const { heap, usage } = host;
  const usesLibrary = leak === "library" || leak === "never-answered";
  const site = usesLibrary ? LIBRARY : traits.sharesLine ? VALUE : CALLBACK;
  const entryBytes = leak === "table-entry" ? leakBytes : 40;
  const table = heap.table(usesLibrary ? LIBRARY : CALLBACKS, entryBytes);
  const pending = new Map<
    number,
    { dueMs: number; end(isAnswered: boolean): void }
  >();
  let [lastId, ticks, leftEntries] = [0, 0, 0];
  const nowMs = () => countsTicks ? ticks * TICK_MS : host.nowMs();
  const end = (id: number, isAnswered: boolean) => {
    pending.get(id)?.end(isAnswered);
    pending.delete(id);
  };
  host.every(TICK_MS, () => {
    ticks++;
    for (const [id, { dueMs }] of pending) {
      if (dueMs > nowMs()) break;
      end(id, false);
    }
  });
  const call: Call = (peer, body, onReply) => {
    const free = heap.allocate(site, leakBytes);
    pending.set(++lastId, {
      dueMs: nowMs() + deadlineMs,
      end(isAnswered) {
        if (isAnswered || !usesLibrary && leak !== "callback") free();
        if (isAnswered) return onReply();
        if (leak === "table-entry" || leak === "callback") leftEntries++;
        if (leak === "after-deadline") heap.allocate(LEAKED, leakBytes);
        if (leak === "thread") usage.threads++;
        if (leak === "file") usage.files++;
      },
    });
    table(pending.size + leftEntries);
    host.send(peer, { ...body, msg_id: lastId });
  };
  return { call, answer: (id: number) => end(id, true) };
}

/** Returns a function that passes a new value on to the peers. */
function spreaderOf(host: Host, traits: Traits, call: Call) {
  const { spreads, intervalMs, leak } = traits;
  const unacknowledged = new Map(
    host.peers.map((peer) => [peer, new Set<number>()]),
  );
  const send = (peer: string, values: number[], isRepeated: boolean) => {
    const acknowledge = () =>
      values.forEach((value) => unacknowledged.get(peer)!.delete(value));
    call(peer, { type: "gossip", values, isRepeated }, acknowledge);
    // Without replies, the attempts would never end.
    if (leak === "never-answered") acknowledge();
  };
  if (spreads === "retries" || spreads === "batches") {
    host.every(intervalMs, () => {
      for (const [peer, values] of unacknowledged) {
        if (spreads === "retries") {
          values.forEach((one) => send(peer, [one], true));
        } else if (values.size > 0) send(peer, [...values], values.size > 3);
      }
    });
  }
  return (value: number) => {
    for (const peer of spreads === "never" ? [] : host.peers) {
      unacknowledged.get(peer)!.add(value);
      if (spreads !== "batches") send(peer, [value], false);
    }
  };
}

/** The first node leads. Each node logs an election when it hears from that after a silence. */
function electionsOf(host: Host, { electionBytes }: Traits) {
  let heardMs = host.nowMs();
  if (electionBytes > 0 && host.id === "n0") {
    host.every(200, () => {
      for (const node of [host.id, ...host.peers]) {
        host.send(node, { type: "beat" });
      }
    });
  }
  return () => {
    if (host.nowMs() - heardMs > ELECTION_MS) {
      host.heap.allocate(ELECTION, electionBytes);
    }
    heardMs = host.nowMs();
  };
}

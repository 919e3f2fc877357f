/** Parts of nodes for the tests of advice. */
import type { FakeNode, FakeProgram, Fields } from "../runner/fake_machine.ts";

export const NEVER = new Promise<never>(() => {});

/** The steps of a counter in a store. The defaults are correct, in lin-kv. */
interface CounterSteps {
  store?: string;
  /** Stores a sum, and returns whether that is done. */
  put?(call: Call, from: number, to: number): Promise<boolean>;
  get?(call: Call, node: FakeNode): Promise<Fields>;
}

export type Call = (body: Fields) => Promise<Fields>;

export const cas = async (call: Call, from: number, to: number) =>
  (await call({ type: "cas", from, to, create_if_not_exists: true })).type !==
  "error";
export const read = async (call: Call) => ({
  value: (await call({ type: "read" })).value ?? 0,
});

export function counter(
  { store = "lin-kv", put = cas, get = read }: CounterSteps,
): FakeProgram {
  return (node) => async ({ type, delta }) => {
    const call: Call = (body) => node.call(store, { key: "sum", ...body });
    if (type === "read") return await get(call, node);
    for (;;) {
      const { value } = await read(call);
      if (await put(call, value, value + delta)) return {};
    }
  };
}

/** A broadcast node that calls `spread` with each message of a client, and with those of peers if it `relays`. */
export function broadcast(
  spread: (
    node: FakeNode,
    message: number,
    isNew: boolean,
    src: string,
  ) => unknown,
  relays = false,
): FakeProgram {
  return (node) => {
    const messages = new Set<number>();
    return async ({ type, message }, src) => {
      if (type === "read") return { messages: [...messages] };
      if (type.endsWith("_ok")) return NEVER;
      const isNew = !messages.has(message);
      messages.add(message);
      if (type === "broadcast" || relays) {
        await spread(node, message, isNew, src);
      }
      return {};
    };
  };
}

/** Repeats a message to each peer until that acknowledges it. */
export function insist(node: FakeNode, message: number): Promise<unknown> {
  return Promise.all(node.peers.map(async (peer) => {
    const tell = () => node.call(peer, { type: "tell", message });
    while (!await Promise.race([tell(), node.sleep(500)]));
  }));
}

export function tellAll(node: FakeNode, message: number): void {
  for (const peer of node.peers) node.call(peer, { type: "tell", message });
}

export function nextOf({ id, peers }: FakeNode): string {
  return peers.find((peer) => peer > id) ?? peers[0] ?? id;
}

/** A counter in memory that sends its peers nothing, each change once, or its count again and again. */
export function gossiping(how: "never" | "once" | "always"): FakeProgram {
  return (node) => {
    const counts: Record<string, number> = {};
    const share = () => {
      for (const peer of node.peers) {
        node.call(peer, { type: "count", count: counts[node.id] ?? 0 });
      }
    };
    const repeat = (): Promise<void> =>
      node.sleep(2000).then(share).then(repeat);
    if (how === "always") repeat();
    return ({ type, delta, count }, src) => {
      if (type === "count") counts[src] = count;
      if (type === "add") counts[node.id] = (counts[node.id] ?? 0) + delta;
      if (type === "add" && how === "once") share();
      return type === "read"
        ? { value: Object.values(counts).reduce((a, b) => a + b, 0) }
        : {};
    };
  };
}

/** An echo node whose messages pass through `print`, unless it is fixed. */
export function echo(
  print: (message: Fields, node: FakeNode, write: FakeNode["print"]) => void,
) {
  return (isFixed: boolean): FakeProgram => (node) => {
    const write = node.print;
    if (!isFixed) node.print = (message) => print(message, node, write);
    return ({ echo }) => ({ echo });
  };
}

/** Reads a counter from seq-kv, after writing a value to a spare key. */
export function synced(
  valueOf: (node: FakeNode, count: number) => unknown,
): FakeProgram {
  return (node) => {
    let count = 0;
    const get = async (call: Call) => {
      await call({
        type: "write",
        key: "spare",
        value: valueOf(node, ++count),
      });
      return await read(call);
    };
    return counter({ store: "seq-kv", get })(node);
  };
}

/** A counter that gives up at error 20, unless it is fixed. */
export function strictCounter(
  giveUp: (node: FakeNode, error: Fields) => Fields | Promise<Fields>,
) {
  return (isFixed: boolean): FakeProgram =>
  (node) =>
  async (
    { type, delta },
  ) => {
    const call: Call = (body) => node.call("lin-kv", { key: "sum", ...body });
    for (;;) {
      const { type: got, code, text, value = 0 } = await call({ type: "read" });
      if (got === "error" && !isFixed) {
        return await giveUp(node, { type: got, code, text });
      }
      if (type === "read") return { value };
      if (await cas(call, value, value + delta)) return {};
    }
  };
}

/** A broadcast node that repeats each message until its reply comes in time. It ignores later replies. */
export function retrying(
  timeoutMs: number,
  { tries = Infinity, backoff = 1 } = {},
): FakeProgram {
  return broadcast((node, message) =>
    node.peers.forEach(async (peer) => {
      for (let i = 0; i < tries; i++) {
        const reply = node.call(peer, { type: "tell", message });
        if (
          await Promise.race([reply, node.sleep(timeoutMs * backoff ** i)])
        ) return;
      }
    })
  );
}

/** A broadcast node with a list of unacknowledged messages for each peer. */
export function queueing(
  { hasTimer = true, removesOldest = false },
): FakeProgram {
  return (node) => {
    const queues: Record<string, number[]> = {};
    const tell = async (peer: string, message: number) => {
      await node.call(peer, { type: "tell", message });
      queues[peer] = queues[peer]!.filter((one, i) =>
        removesOldest ? i > 0 : one !== message
      );
    };
    const repeat = () => {
      for (const [peer, queue] of Object.entries(queues)) {
        for (const message of queue) tell(peer, message);
      }
    };
    if (hasTimer) every(node, 500, repeat);
    const handle = broadcast((_, message) => {
      for (const peer of node.peers) {
        (queues[peer] ??= []).push(message);
        tell(peer, message);
      }
    })(node);
    return (body, src) => {
      if (!hasTimer && body.type !== "tell") repeat();
      return handle(body, src);
    };
  };
}

export async function every(node: FakeNode, ms: number, work: () => unknown) {
  for (;;) {
    await node.sleep(ms);
    work();
  }
}

/** A broadcast node that answers messages of an unknown type with an error. Its messages have no ids. */
export function refusing(isUnknown: (type: string) => boolean): FakeProgram {
  return (node) => {
    const handle = broadcast((_, message) => {
      for (const peer of node.peers) node.send(peer, { type: "tell", message });
    })(node);
    return (body, src) => {
      if (isUnknown(body.type)) {
        return { type: "error", code: 10, text: "unknown" };
      }
      return body.type === "error" ? NEVER : handle(body, src);
    };
  };
}

/** A node for unique ids that answers its second request only when the third comes. */
export function lagging(isFixed: boolean): FakeProgram {
  return () => {
    let [lines, readBuffer] = [0, () => {}];
    return async () => {
      const id = lines++;
      readBuffer();
      if (id === 1 && !isFixed) {
        await new Promise<void>((resolve) => readBuffer = resolve);
      }
      return { id };
    };
  };
}

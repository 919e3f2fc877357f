/** Tests lines with `Fix:`. A node with the mistake gets it, and passes after following it to the letter. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { sim } from "../commands/fake_sim.ts";
import { assertSameCausesOfTest } from "../explain/oddities.ts";
import type { FakeNode, FakeProgram, Fields } from "../runner/fake_machine.ts";
import { byForm } from "../support/form.ts";
import { test } from "../support/permissions.ts";

/** The seeds that a corrected node must pass. The mistake must show in them, too. */
const SEEDS = 24;
const NEVER = new Promise<never>(() => {});

interface Advice {
  /** The arguments of `gyre sim`. */
  args: string;
  /** The start of the line. */
  fix: string;
  program(isFixed: boolean): FakeProgram;
}

/** The steps of a counter in a store. The defaults are correct, in lin-kv. */
interface CounterSteps {
  store?: string;
  /** Stores a sum, and returns whether that is done. */
  put?(call: Call, from: number, to: number): Promise<boolean>;
  get?(call: Call, node: FakeNode): Promise<Fields>;
}

type Call = (body: Fields) => Promise<Fields>;

const cas = async (call: Call, from: number, to: number) =>
  (await call({ type: "cas", from, to, create_if_not_exists: true })).type !==
    "error";
const read = async (call: Call) => ({
  value: (await call({ type: "read" })).value ?? 0,
});

function counter(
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
function broadcast(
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
function insist(node: FakeNode, message: number): Promise<unknown> {
  return Promise.all(node.peers.map(async (peer) => {
    const tell = () => node.call(peer, { type: "tell", message });
    while (!await Promise.race([tell(), node.sleep(500)]));
  }));
}

function tellAll(node: FakeNode, message: number): void {
  for (const peer of node.peers) node.call(peer, { type: "tell", message });
}

function nextOf({ id, peers }: FakeNode): string {
  return peers.find((peer) => peer > id) ?? peers[0] ?? id;
}

/** A counter in memory that sends its peers nothing, each change once, or its count again and again. */
function gossiping(how: "never" | "once" | "always"): FakeProgram {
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
function echo(
  print: (message: Fields, node: FakeNode, write: FakeNode["print"]) => void,
) {
  return (isFixed: boolean): FakeProgram => (node) => {
    const write = node.print;
    if (!isFixed) node.print = (message) => print(message, node, write);
    return ({ echo }) => ({ echo });
  };
}

/** Reads a counter from seq-kv, after writing a value to a spare key. */
function synced(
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
function strictCounter(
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

const UNIQUE =
  "seq-kv may return old values: before each read, write a value that no node has written before";
const COUNTS = "keep one count per node, and let each node send its own";
const STORM =
  "retry only after a timeout, stop when the reply arrives, and don't forward what a node already has";
const EMPTY = "error 20 only says that a key has no value yet";

const ADVICE: Record<string, Advice> = {
  "a read from seq-kv": {
    args: "4",
    fix: UNIQUE,
    program: (isFixed) =>
      isFixed
        ? synced(({ id }, count) => `${id} ${count}`)
        : counter({ store: "seq-kv" }),
  },
  "a spare key that all nodes write the same values to": {
    args: "4 --ops 3",
    fix: UNIQUE,
    program: (isFixed) =>
      synced(({ id }, count) => isFixed ? `${id} ${count}` : count),
  },
  "a read and a write": {
    args: "4",
    fix: "use cas with the value that was read, and start again if it fails.",
    program: (isFixed) =>
      counter(
        isFixed ? {} : {
          put: (call, _, value) =>
            call({ type: "write", value }).then(() => true),
        },
      ),
  },
  "a cas that is not repeated": {
    args: "4",
    fix: "read the value again, and repeat the cas",
    program: (isFixed) =>
      counter({ put: async (...args) => await cas(...args) || !isFixed }),
  },
  "lww-kv": {
    args: "4",
    fix: "lww-kv loses writes: use lin-kv",
    program: (isFixed) => (node) => {
      const call: Call = (body) =>
        node.call(isFixed ? "lin-kv" : "lww-kv", body);
      let own = 0;
      return async ({ type, delta }) => {
        if (type === "add") {
          return (await call({
            type: "write",
            key: node.id,
            value: own += delta,
          }),
            {});
        }
        let value = own;
        for (const key of node.peers) {
          value += (await call({ type: "read", key })).value ?? 0;
        }
        return { value };
      };
    },
  },
  "error 20 passed on to the client": {
    args: "4",
    fix: EMPTY,
    program: strictCounter((_, error) => error),
  },
  "an exit at error 20": {
    args: "4",
    fix: EMPTY,
    program: strictCounter((
      node,
      { text },
    ) => (node.crash(`panic: ${text}`), NEVER)),
  },
  "a counter without messages": {
    args: "4",
    fix: COUNTS,
    program: (isFixed) => gossiping(isFixed ? "always" : "never"),
  },
  "a counter that tells each change once": {
    args: "4",
    fix: COUNTS,
    program: (isFixed) => gossiping(isFixed ? "always" : "once"),
  },
  "a message that is sent once": {
    args: "3c --ops 10",
    fix:
      "wait for each acknowledgement with a timeout, and repeat the message until one comes, but don't let the client wait",
    program: (isFixed) =>
      broadcast(
        isFixed ? (node, message) => void insist(node, message) : tellAll,
      ),
  },
  "a reply after all retries": {
    args: "3c --ops 20",
    fix: "reply to the client first, and retry in the background",
    program: (isFixed) =>
      broadcast((node, message) =>
        isFixed ? void insist(node, message) : insist(node, message)
      ),
  },
  "a slow chain": {
    args: "3b --ops 10",
    fix: "pass values on sooner",
    program: (isFixed) =>
      broadcast((node, message, isNew) => {
        const tell = () => node.call(nextOf(node), { type: "tell", message });
        if (isNew) node.sleep(isFixed ? 100 : 3000).then(tell);
      }, true),
  },
  "a message that goes round": {
    // With more requests, the run reaches its limit on messages sooner.
    args: byForm("3b --ops 100", "3b --ops 10"),
    fix: "pass a message on only the first time",
    program: (isFixed) =>
      broadcast((node, message, isNew) => {
        if (isNew || !isFixed) {
          node.call(nextOf(node), { type: "tell", message });
        }
      }, true),
  },
  "a flood that has no end": {
    args: "3b --ops 10 --node-count 3 --latency 20",
    fix: STORM,
    program: (isFixed) =>
      broadcast((node, message, isNew) => {
        if (isNew || !isFixed) {
          node.sleep(15).then(() => tellAll(node, message));
        }
      }, true),
  },
  "retries without a pause or an end": {
    args: "3b --ops 10 --node-count 2",
    fix: STORM,
    program: (isFixed) =>
      broadcast((node, message) => {
        const again = (): Promise<
          void
        > => (tellAll(node, message), node.sleep(0.2).then(again));
        isFixed ? insist(node, message) : again();
      }),
  },
  "no handler for the reply to a message without an id": {
    args: "3b --ops 10",
    fix:
      `the reply to a message without a 'msg_id' goes to a handler: add one for "tell_ok"`,
    program: (isFixed) => (node) => {
      const handle = broadcast((node, message) => {
        for (const peer of node.peers) {
          node.send(peer, { type: "tell", message });
        }
      })(node);
      return (body, src) => {
        if (body.type === "tell_ok" && !isFixed) {
          node.crash(`No handler for ${JSON.stringify({ src, body })}`);
        }
        return handle(body, src);
      };
    },
  },
  "values as the keys of an object": {
    args: "3a",
    fix: "the keys of a JSON object are strings: keep the numbers",
    program: (isFixed) => () => {
      const seen: Record<string, number> = {};
      return ({ type, message }) =>
        type === "read"
          ? { messages: isFixed ? Object.values(seen) : Object.keys(seen) }
          : (seen[message] = message, {});
    },
  },
  "one msg_id for all requests": {
    args: "4",
    fix: "give each request a new 'msg_id'",
    program: (isFixed) => (node) =>
      counter({})({
        ...node,
        call: (dest, body) =>
          node.call(dest, isFixed ? body : { ...body, msg_id: 1 }),
      }),
  },
  "ids that a float rounds": {
    args: "2 --node-count 1",
    fix: "return the id as a string",
    program: (isFixed) => () => {
      let id = 2n ** 60n;
      return () => ({ id: isFixed ? String(id++) : Number(id++) });
    },
  },
  "a message without a type": {
    args: "3b --ops 10",
    fix: "put a 'type' into the body of each message",
    program: (isFixed) => (node) => {
      const handle = broadcast((node, message) => {
        const body = isFixed ? { type: "tell", message } : { message };
        for (const peer of node.peers) node.send(peer, body);
      })(node);
      return (body, src) =>
        body.type ? handle(body, src) : (node.crash("KeyError: 'type'"), NEVER);
    },
  },
  "select() on stdin under Windows": {
    args: "1",
    fix: "on Windows, select() takes only sockets",
    program: (isFixed) => (node) => ({ echo }) =>
      isFixed
        ? { echo }
        : (node.crash("OSError: [WinError 10038] Not a socket"), NEVER),
  },
  "select() on a buffered stdin": {
    args: "2 --nodes 1 --concurrency 1 --ops 3 --shrink-seconds 0",
    fix: "the usual reason is select() or poll() on a buffered stdin",
    program: (isFixed) => () => {
      let [lines, readBuffer] = [0, () => {}];
      return async () => {
        const id = lines++;
        readBuffer();
        // The second line stays in the buffer.
        if (id === 1 && !isFixed) {
          await new Promise<void>((resolve) => readBuffer = resolve);
        }
        return { id };
      };
    },
  },
  "a wrong in_reply_to": {
    args: "1",
    fix: "'in_reply_to' must be the request's 'msg_id'",
    program: echo(({ body, ...ends }, _, write) =>
      write({ ...ends, body: { ...body, in_reply_to: 99 } })
    ),
  },
  "a reply with the request's addresses": {
    args: "1",
    fix: "swap the request's 'src' and 'dest'",
    program: echo(({ src, dest, body }, _, write) => {
      if (body.type === "init_ok") write({ src: dest, dest: src, body });
    }),
  },
  "output that is not flushed": {
    args: "1",
    fix: "flush stdout after each line",
    program: echo((message, node, write) => node.onEnd = () => write(message)),
  },
  "output without a line break": {
    args: "1",
    fix: "end each message with a line break",
    program: echo((message, node) =>
      node.unfinished += JSON.stringify(message)
    ),
  },
};

for (const [name, { args, fix, program }] of Object.entries(ADVICE)) {
  test(`advice: ${name}`, async () => {
    const line = `${args} --bin BIN --seeds ${SEEDS}`;
    const wrong = await sim(line, program(false));
    assertStringIncludes(wrong.text, ` Fix: ${fix}`);
    assert(wrong.code !== 0 && !wrong.text.includes("sync: true"), wrong.text);
    assert(!wrong.text.includes("undefined"), wrong.text);
    assertSameCausesOfTest(wrong.failed.at(-1)!);
    const fixed = `${args} --bin BIN --seeds ${byForm(3, SEEDS)}`;
    const { code, text } = await sim(fixed, program(true));
    assertEquals(code, 0, text);
  });
}

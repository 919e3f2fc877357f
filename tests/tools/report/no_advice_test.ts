/** The opposite of the tests of advice: a node that follows a fix, and goes wrong for another reason, doesn't get it. */
import { assert, assertStringIncludes } from "@std/assert";
import type { Remedy } from "../../../lib/testing/causes/detectors/cause.ts";
import type { KINDS_OF_RAFT } from "../../gallery/claims/coverage.ts";
import type { FakeProgram, Fields } from "../../support/runner/fake_machine.ts";
import { testProgram } from "../../support/runner/test_program.ts";
import {
  broadcast,
  type Call,
  cas,
  counter,
  echo,
  every,
  gossiping,
  lagging,
  NEVER,
  nextOf,
  read,
  refusing,
  retrying,
  strictCounter,
  tellAll,
} from "../../support/report/advice_nodes.ts";

interface Opposite {
  /** The node's real mistake. */
  name: string;
  args: string;
  program: FakeProgram;
  /** A part of the verdict that shows that the mistake had its effect. */
  says: string;
  /** A part of the fix. By default, there must be no fix at all. */
  not?: string;
}

/** Changes a program's replies to one type of request. */
function altered(
  program: FakeProgram,
  type: string,
  alter: (reply: Fields) => Fields,
): FakeProgram {
  return (node) => {
    const handle = program(node);
    return async (body, src) => {
      const reply = await handle(body, src);
      return body.type === type ? alter(reply) : reply;
    };
  };
}

/** Crashes at a read, after its handler has run. */
function crashing(program: FakeProgram, error: string): FakeProgram {
  return (node) =>
    altered(program, "read", () => (node.crash(error), NEVER))(node);
}

/** Solves the callback exercise, but its reaper dies of an error before it has removed anything. */
function withDeadReaper(error: string): FakeProgram {
  return (node) => {
    let pending = 0;
    node.sleep(2500).then(() => {
      const log = [
        "Exception in thread reaper:",
        '  File "a.py", line 7, in reap',
        error,
      ];
      for (const line of log) node.options.onLog?.(line);
    });
    return ({ type, target, payload }) => {
      if (type === "pending_count") return { count: pending };
      node.call(target, payload).then(() => pending--);
      return { pending: ++pending };
    };
  };
}

const offByOne = (program: FakeProgram) =>
  altered(program, "read", ({ value }) => ({ value: value + 1 }));
const COUNTER = "4 --latency 10 --time-limit 0.5";
const SHORT = "3b --time-limit 1";

/** `causes/detectors/raft/soundness_test.ts` checks that no other mistake gets these. */
type RaftRemedy = typeof KINDS_OF_RAFT[number];

const OPPOSITES: Record<
  Exclude<Remedy["kind"], RaftRemedy> | "windows",
  Opposite
> = {
  "repeat": {
    name: "it repeats only the values that are acknowledged",
    args: "3c",
    program: broadcast((node, message) =>
      node.peers.forEach(async (peer) => {
        const tell = () => node.call(peer, { type: "tell", message });
        if (await Promise.race([tell(), node.sleep(500)])) tell();
      })
    ),
    says: "was lost in a partition",
  },
  "keep-repeating": {
    name: "its waits grow without a limit",
    args: "3c --recovery-time 1 --nemesis-interval 30",
    program: retrying(100, { backoff: 2.9 }),
    says: "later messages with that value",
  },
  "repeat-on-timer": {
    name: "its timer is slow",
    args: "3c --latency 1000",
    program: (node) => {
      const tick = node.sleep(29_500);
      return broadcast((_, message) => {
        tellAll(node, message);
        tick.then(() => tellAll(node, message));
      })(node);
    },
    says: "No node tried again until",
  },
  "send-sooner": {
    name: "the network is slow",
    args: `${SHORT} --latency 4000`,
    program: broadcast((node, message, isNew) => {
      if (isNew) node.call(nextOf(node), { type: "tell", message });
    }, true),
    says: "still spreading",
  },
  "wait-for-reply": {
    name: "it ignores replies",
    args: `${SHORT} --latency 10`,
    program: broadcast((node, message) =>
      void every(node, 100, () => tellAll(node, message))
    ),
    says: "sent the same",
    not: "raise the timeout",
  },
  "repeat-less": {
    name: "it forwards each copy after a delay",
    args: `${SHORT} --node-count 3`,
    program: broadcast((node, message) => {
      node.sleep(15).then(() =>
        node.call(nextOf(node), { type: "tell", message })
      );
    }, true),
    says: "sent the same",
  },
  "forward-once": {
    name: "its timeout is too short",
    args: `${SHORT} --latency 100`,
    program: retrying(100),
    says: "sent the same",
    not: "the first time",
  },
  "ignore-replies": {
    name: "it refuses its peers' requests",
    args: "3b",
    program: refusing((type) => type === "tell"),
    says: "is missing",
  },
  "reply-first": {
    name: "it sleeps before it does anything",
    args: SHORT,
    program: broadcast((node) => node.sleep(6000)),
    says: "only after 6.",
  },
  "keep-numbers": {
    name: "it drops a value",
    args: SHORT,
    program: altered(
      retrying(100),
      "read",
      ({ messages }) => ({ messages: messages.slice(1) }),
    ),
    says: "is missing",
  },
  "share-counts": {
    name: "it ignores its peers' counts",
    args: COUNTER,
    program: (node) => {
      const handle = gossiping("always")(node);
      return (body, src) => body.type === "count" ? {} : handle(body, src);
    },
    says: "only the sum of its own additions",
  },
  "use-cas": {
    name: "it resets the key after its start",
    args: COUNTER,
    program: (node) => {
      node.sleep(5000).then(() =>
        node.call("lin-kv", { type: "write", key: "sum", value: 0 })
      );
      return counter({})(node);
    },
    says: "returned 0, but the sum",
  },
  "repeat-cas": {
    name: "its reads are wrong",
    args: COUNTER,
    program: offByOne(counter({})),
    says: "but the sum of",
  },
  "read-again": {
    name: "it waits for a lock that is never released",
    args: "4 --latency 10 --time-limit 0.2",
    program: counter({
      async put(call, from, to) {
        const onLock: Call = (body) => call({ ...body, key: "lock" });
        while (!await cas(onLock, 0, 1));
        return await cas(call, from, to);
      },
    }),
    says: `sent the same "cas"`,
  },
  "sync": {
    name: "it waits between its write and its read, and reads only once",
    args: "4 --time-limit 1",
    program: (node) => {
      const call: Call = (body) => node.call("seq-kv", { key: "sum", ...body });
      let sum = {};
      node.sleep(400).then(async () => {
        await call({ type: "write", key: "spare", value: node.id });
        await node.sleep(2000);
        sum = await read(call);
      });
      const handle = counter({ store: "seq-kv" })(node);
      return (body, src) => {
        if (body.type === "read") return { value: 0, ...sum };
        return node.id === "n2"
          ? handle(body, src)
          : { type: "error", code: 11 };
      };
    },
    says: "although n2 had stored",
  },
  "use-lin-kv": {
    name: "it writes without a cas",
    args: COUNTER,
    program: counter({
      put: (call, _, value) => call({ type: "write", value }).then(() => true),
    }),
    says: "overwrote",
    not: "use lin-kv",
  },
  "start-empty": {
    name: "it invents error 20",
    args: COUNTER,
    program: altered(
      gossiping("always"),
      "read",
      () => ({ type: "error", code: 20, text: "no such key" }),
    ),
    says: "no such key",
  },
  "create-key": {
    name: "it gives up at a read",
    args: COUNTER,
    program: strictCounter((_, error) => error)(false),
    says: "continue with an empty one",
    not: "create_if_not_exists",
  },
  "own-ids": {
    name: "its counter stands still",
    args: "2 --time-limit 0.1",
    program: (node) => () => ({ id: `${node.id}-1` }),
    says: "both got",
  },
  "id-as-string": {
    name: "it gives out each large id twice",
    args: "2 --time-limit 0.1 --node-count 1",
    program: () => {
      let count = 2n ** 61n;
      return () => ({ id: count++ / 2n });
    },
    says: "both got",
  },
  "new-msg-id": {
    name: "it passes its clients' bodies on, to only one peer",
    args: "3b --concurrency 2n",
    program: (node) => {
      const handle = broadcast(() => {})(node);
      return (body, src) => {
        if (body.type === "broadcast" && src.startsWith("c")) {
          node.send(nextOf(node), body);
        }
        return handle(body, src);
      };
    },
    says: "although it reached n",
  },
  "copy-msg-id": {
    name: "it replies to itself",
    args: "1",
    program: echo(({ src, body }, _, write) => write({ src, dest: src, body }))(
      false,
    ),
    says: "the 'dest' n0",
    not: "'in_reply_to' must",
  },
  "swap-addresses": {
    name: "its in_reply_to is wrong",
    args: "1",
    program: echo(({ body, ...ends }, _, write) =>
      write({ ...ends, body: { ...body, in_reply_to: 99 } })
    )(false),
    says: "'in_reply_to' 99",
    not: "swap",
  },
  "add-type": {
    name: "it needs no type, and crashes at a read",
    args: "3b --node-count 2",
    program: (node) => {
      node.sleep(5000).then(() =>
        node.crash("TypeError: unsupported operand type(s)")
      );
      return ({ type, message }) => {
        if (type === "broadcast") node.send(nextOf(node), { message });
        return type === "read" ? { messages: [] } : type ? {} : NEVER;
      };
    },
    says: "unsupported operand",
  },
  "answer-at-once": {
    name: "it starts slowly",
    args: "1",
    program: echo((message, node, write) =>
      void node.sleep(11_000).then(() => write(message))
    )(false),
    says: `replied to "init" only after`,
  },
  "end-line": {
    name: "it prints a prompt instead of a reply",
    args: "1",
    program: echo((_, node) => node.unfinished = "> ")(false),
    says: "no line break",
  },
  "read-unbuffered": {
    name: "it delays a line that came alone",
    args: "2 --node-count 1 --concurrency 1 --time-limit 10 --rate 1",
    program: lagging(false),
    says: "only when the next one came",
  },
  "check-from": {
    name: "its cas lacks a key",
    args: "4 --virtual-time --node-count 1",
    program: (node) => async () => {
      for (;;) {
        await node.call("lin-kv", { type: "cas", key: "sum", from: 0, to: 1 });
      }
    },
    says: "create_if_not_exists",
    not: "'from' must",
  },
  "add-in-reply-to": {
    name: "only some of its requests have an id",
    args: SHORT,
    program: (node) => {
      const handle = broadcast((_, message) => {
        node.call(nextOf(node), { type: "tell", message });
        node.send(nextOf(node), { type: "tell", message });
      })(node);
      return (body, src) => {
        if (body.type === "tell") node.send(src, { type: "tell_ok" });
        if (body.type === "tell_ok") {
          node.crash(`No handler for ${JSON.stringify({ body })}`);
        }
        return body.type === "tell" ? NEVER : handle(body, src);
      };
    },
    says: "No handler",
  },
  "handle-reply": {
    name: "it loses the callback of an RPC",
    args: SHORT,
    program: crashing(
      retrying(100),
      `No handler for {"body":{"type":"tell_ok","in_reply_to":7}}`,
    ),
    says: "No handler",
  },
  "mend-reaper": {
    name: "its reaper is correct, but has died",
    args: "-w callbacks",
    program: withDeadReaper("ValueError: no"),
    says: "died of ValueError",
    not: "Fix: make sure that a scan runs",
  },
  "skip-removed": {
    name: "the missing key belongs to no RPC",
    args: "-w callbacks",
    program: withDeadReaper("KeyError: 5000"),
    says: "died of KeyError",
    not: "may have removed already",
  },
  "windows": {
    name: "it opens a missing file",
    args: SHORT,
    program: crashing(retrying(100), "OSError: [WinError 2] No such file"),
    says: "WinError 2",
  },
};

for (const [kind, opposite] of Object.entries(OPPOSITES)) {
  const { name, args, program, says, not = "Fix:" } = opposite;
  Deno.test(`no advice "${kind}" if ${name}`, async () => {
    const { text } = await testProgram(args, program);
    assertStringIncludes(text, says);
    assert(!text.includes(not) && !text.includes("undefined"), text);
  });
}

/** Tests lines with `Fix:`. A node with the mistake gets it, and passes after following it to the letter. */
import { assert, assertEquals } from "@std/assert";
import { sim } from "../search/fake_sim.ts";
import { assertSameCausesOfTest } from "../diagnosis/oddities.ts";
import type { FakeProgram } from "../runner/fake_machine.ts";
import { testProgram } from "../runner/test_program.ts";
import { byForm } from "../support/form.ts";
import { test } from "../support/permissions.ts";
import {
  broadcast,
  type Call,
  cas,
  counter,
  echo,
  every,
  gossiping,
  insist,
  lagging,
  NEVER,
  nextOf,
  queueing,
  read,
  refusing,
  retrying,
  strictCounter,
  synced,
  tellAll,
} from "./advice_nodes.ts";

/** The seeds that a corrected node must pass. The mistake must show in them, too. */
const SEEDS = 24;

interface Advice {
  /** By default `gyre sim`. */
  command?: "test";
  args: string;
  /** A part of the line. */
  fix: string;
  program(isFixed: boolean): FakeProgram;
}

const UNIQUE =
  "seq-kv may return old values: before each read, write a value that no node has written before";
const COUNTS = "keep one count per node, and let each node send its own";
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
    fix:
      "replace that write with a cas from the value that was read, and start again if it fails.",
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
    fix: "only when a cas from the current value has succeeded",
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
    fix: "reply to the client first, and pass the value on in the background",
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
  "a limit on the retries": {
    args: "3c --ops 10",
    fix:
      "NODE stopped after 2 tries, although nothing had acknowledged the value: go on",
    program: (isFixed) => retrying(300, isFixed ? {} : { tries: 2 }),
  },
  "an acknowledgement that removes another message": {
    args: "3c --shrink-seconds 0",
    fix: "check what an acknowledgement removes",
    program: (isFixed) => queueing({ removesOldest: !isFixed }),
  },
  "retries only on input": {
    args: "3c --ops 10",
    fix: "only when its next input came: retry on a timer",
    program: (isFixed) => queueing({ hasTimer: isFixed }),
  },
  "a timeout below the round trip": {
    command: "test",
    args: "3b --latency 100 --time-limit 1",
    fix:
      "NODE repeats a message after 100 ms, but its reply takes 201 ms: raise the timeout",
    program: (isFixed) => retrying(isFixed ? 300 : 100),
  },
  "retries without an end": {
    command: "test",
    args: "3b --time-limit 1",
    fix: "NODE repeats a message every 100 ms, even after its reply: stop then",
    program: (isFixed) =>
      isFixed
        ? retrying(100)
        : broadcast((node, message) =>
          void every(node, 100, () => tellAll(node, message))
        ),
  },
  "errors that answer errors": {
    args: "3b --ops 10",
    fix: "don't answer replies or errors",
    program: (isFixed) =>
      refusing((type) => !isFixed && ["tell_ok", "error"].includes(type)),
  },
  "a cas that is repeated with an old value": {
    command: "test",
    args: "4 --latency 10 --time-limit 0.2",
    fix: "read the value again before each repeat of the cas",
    program: (isFixed) =>
      counter(
        isFixed ? {} : {
          async put(...args) {
            while (!await cas(...args));
            return true;
          },
        },
      ),
  },
  "a cas that is repeated only once": {
    args: "4",
    fix: "however many tries that takes",
    program: (isFixed) =>
      counter({
        async put(call, from, to) {
          if (await cas(call, from, to)) return true;
          const { value } = await read(call);
          return await cas(call, value, value + to - from) || !isFixed;
        },
      }),
  },
  "a cas of a key that doesn't exist": {
    args: "4",
    fix: "set 'create_if_not_exists'",
    program: (isFixed) => (node) =>
      counter({
        async put(call, from, to) {
          const { code, text } = await call({
            type: "cas",
            from,
            to,
            create_if_not_exists: isFixed,
          });
          if (code === 20) node.crash(`panic: ${text}`);
          return code === undefined;
        },
      })(node),
  },
  "ids without the node's id": {
    args: "2",
    fix: "different nodes make the same ids",
    program: (isFixed) => (node) => {
      let id = 2n ** 60n;
      return () => ({ id: isFixed ? `${node.id}-${id++}` : id++ });
    },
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
    fix: "return the values as numbers",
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
    command: "test",
    args: "2 --node-count 1 --concurrency 1 --time-limit 6 --rate 100",
    fix: "that line came together with another",
    program: lagging,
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

/** Fails unless a fix contains a text, in which NODE stands for a node's id. */
function assertFix(output: string, text: string) {
  const fixes = output.match(/ Fix: .*/g)?.join("\n") ?? "";
  assert(fixes.replace(/\bn\d+/g, "NODE").includes(text), output);
  assert(!/undefined|sync: true/.test(output), output);
}

for (const [name, { command, args, fix, program }] of Object.entries(ADVICE)) {
  test(`advice: ${name}`, async () => {
    if (command === "test") {
      assertFix((await testProgram(args, program(false))).text, fix);
      const { passed, text } = await testProgram(
        `${args} --strict`,
        program(true),
      );
      return assert(passed, text);
    }
    const wrong = await sim(
      `${args} --bin BIN --seeds ${SEEDS}`,
      program(false),
    );
    assertFix(wrong.text, fix);
    assert(wrong.code !== 0, wrong.text);
    assertSameCausesOfTest(wrong.failed.at(-1)!);
    const fixed = `${args} --bin BIN --seeds ${byForm(3, SEEDS)}`;
    const { code, text } = await sim(fixed, program(true));
    assertEquals(code, 0, text);
  });
}

test("advice: a node isn't told to retry if its smallest run is too short to show its retries", async () => {
  const clearing: FakeProgram = (node) => {
    const queues: Record<string, number[]> = {};
    const tell = (peer: string, message: number) =>
      node.call(peer, { type: "tell", message }).then(() => queues[peer] = []);
    every(node, 1000, () => {
      for (const peer of node.peers) {
        queues[peer]?.forEach((one) => tell(peer, one));
      }
    });
    return broadcast((_, message) => {
      for (const peer of node.peers) {
        (queues[peer] ??= []).push(message);
        tell(peer, message);
      }
    })(node);
  };
  const { text } = await sim(`3c --bin BIN --seeds ${SEEDS}`, clearing);
  assert(text.includes("No node tried again.") && !text.includes("Fix:"), text);
});

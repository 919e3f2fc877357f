/** `gyre sim` gives a faulty node its fix, and passes one that follows it to the letter. The gallery has the wording. */
import { assert, assertEquals } from "@std/assert";
import { sim } from "../../support/search/fake_sim.ts";
import { assertSameCausesOfTest } from "../../support/diagnosis/oddities.ts";
import type { FakeProgram } from "../../support/runner/fake_machine.ts";
import { byForm } from "../../support/form.ts";
import { test } from "../../support/permissions.ts";
import {
  broadcast,
  type Call,
  cas,
  counter,
  echo,
  every,
  gossiping,
  insist,
  NEVER,
  nextOf,
  queueing,
  read,
  refusing,
  retrying,
  strictCounter,
  synced,
  tellAll,
} from "../../support/report/advice_nodes.ts";
import type { Diagnosed } from "../../../lib/tools/diagnosis/diagnose.ts";

/** The seeds that a corrected node must pass. The mistake must show in them, too. */
const SEEDS = 24;

interface Advice {
  args: string;
  /** The kind of the note with the fix. */
  fix: string;
  program(isFixed: boolean): FakeProgram;
}

const ADVICE: Record<string, Advice> = {
  "a read from seq-kv": {
    args: "4",
    fix: "sync",
    program: (isFixed) =>
      isFixed
        ? synced(({ id }, count) => `${id} ${count}`)
        : counter({ store: "seq-kv" }),
  },
  "a spare key that all nodes write the same values to": {
    args: "4 --ops 3",
    fix: "sync",
    program: (isFixed) =>
      synced(({ id }, count) => isFixed ? `${id} ${count}` : count),
  },
  "a read and a write": {
    args: "4",
    fix: "use-cas",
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
    fix: "repeat-cas",
    program: (isFixed) =>
      counter({ put: async (...args) => await cas(...args) || !isFixed }),
  },
  "lww-kv": {
    args: "4",
    fix: "use-lin-kv",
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
    fix: "start-empty",
    program: strictCounter((_, error) => error),
  },
  "an exit at error 20": {
    args: "4",
    fix: "start-empty",
    program: strictCounter((
      node,
      { text },
    ) => (node.crash(`panic: ${text}`), NEVER)),
  },
  "a counter without messages": {
    args: "4",
    fix: "share-counts",
    program: (isFixed) => gossiping(isFixed ? "always" : "never"),
  },
  "a counter that tells each change once": {
    args: "4",
    fix: "share-counts",
    program: (isFixed) => gossiping(isFixed ? "always" : "once"),
  },
  "a message that is sent once": {
    args: "3c --ops 10",
    fix: "repeat",
    program: (isFixed) =>
      broadcast(
        isFixed ? (node, message) => void insist(node, message) : tellAll,
      ),
  },
  "a reply after all retries": {
    args: "3c --ops 20",
    fix: "reply-first",
    program: (isFixed) =>
      broadcast((node, message) =>
        isFixed ? void insist(node, message) : insist(node, message)
      ),
  },
  "a slow chain": {
    args: "3b --ops 10",
    fix: "send-sooner",
    program: (isFixed) =>
      broadcast((node, message, isNew) => {
        const tell = () => node.call(nextOf(node), { type: "tell", message });
        if (isNew) node.sleep(isFixed ? 100 : 3000).then(tell);
      }, true),
  },
  "a message that goes round": {
    // With more requests, the run reaches its limit on messages sooner.
    args: byForm("3b --ops 100", "3b --ops 10"),
    fix: "forward-once",
    program: (isFixed) =>
      broadcast((node, message, isNew) => {
        if (isNew || !isFixed) {
          node.call(nextOf(node), { type: "tell", message });
        }
      }, true),
  },
  "a limit on the retries": {
    args: "3c --ops 10",
    fix: "keep-repeating",
    program: (isFixed) => retrying(300, isFixed ? {} : { tries: 2 }),
  },
  "an acknowledgement that removes another message": {
    args: "3c --shrink-seconds 0",
    fix: "keep-repeating",
    program: (isFixed) => queueing({ removesOldest: !isFixed }),
  },
  "retries only on input": {
    args: "3c --ops 10",
    fix: "repeat-on-timer",
    program: (isFixed) => queueing({ hasTimer: isFixed }),
  },
  "errors that answer errors": {
    args: "3b --ops 10",
    fix: "ignore-replies",
    program: (isFixed) =>
      refusing((type) => !isFixed && ["tell_ok", "error"].includes(type)),
  },
  "a cas that is repeated only once": {
    args: "4",
    fix: "repeat-cas",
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
    fix: "create-key",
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
    fix: "own-ids",
    program: (isFixed) => (node) => {
      let id = 2n ** 60n;
      return () => ({ id: isFixed ? `${node.id}-${id++}` : id++ });
    },
  },
  "no handler for the reply to a message without an id": {
    args: "3b --ops 10",
    fix: "handle-reply",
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
  "a reply without in_reply_to": {
    args: "3b --ops 10",
    fix: "add-in-reply-to",
    program: (isFixed) => (node) => {
      const handle = broadcast(tellAll)(node);
      return (body, src) => {
        if (body.type === "tell_ok") {
          node.crash(`No handler for ${JSON.stringify({ src, body })}`);
        }
        const reply = handle(body, src);
        if (body.type !== "tell" || isFixed) return reply;
        node.send(src, { type: "tell_ok" });
        return NEVER;
      };
    },
  },
  "values as the keys of an object": {
    args: "3a",
    fix: "keep-numbers",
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
    fix: "reused-id",
    program: (isFixed) => (node) =>
      counter({})({
        ...node,
        call: (dest, body) =>
          node.call(dest, isFixed ? body : { ...body, msg_id: 1 }),
      }),
  },
  "ids that a float rounds": {
    args: "2 --node-count 1",
    fix: "rounded-id",
    program: (isFixed) => () => {
      let id = 2n ** 60n;
      return () => ({ id: isFixed ? String(id++) : Number(id++) });
    },
  },
  "a message without a type": {
    args: "3b --ops 10",
    fix: "add-type",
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
    fix: "known-error",
    program: (isFixed) => (node) => ({ echo }) =>
      isFixed
        ? { echo }
        : (node.crash("OSError: [WinError 10038] Not a socket"), NEVER),
  },
  "a wrong in_reply_to": {
    args: "1",
    fix: "copy-msg-id",
    program: echo(({ body, ...ends }, _, write) =>
      write({ ...ends, body: { ...body, in_reply_to: 99 } })
    ),
  },
  "a reply with the request's addresses": {
    args: "1",
    fix: "swap-addresses",
    program: echo(({ src, dest, body }, _, write) => {
      if (body.type === "init_ok") write({ src: dest, dest: src, body });
    }),
  },
  "output that is not flushed": {
    args: "1",
    fix: "answer-at-once",
    program: echo((message, node, write) => node.onEnd = () => write(message)),
  },
  "output without a line break": {
    args: "1",
    fix: "end-line",
    program: echo((message, node) =>
      node.unfinished += JSON.stringify(message)
    ),
  },
};

for (const [name, { args, fix, program }] of Object.entries(ADVICE)) {
  test(`advice: ${name}`, async () => {
    const wrong = await sim(
      `${args} --bin BIN --seeds ${SEEDS}`,
      program(false),
    );
    const { diagnosis }: Diagnosed = JSON.parse(wrong.files[2]!);
    assert(diagnosis.notes.some(({ kind }) => kind === fix), wrong.text);
    assert(!wrong.text.includes("undefined"), wrong.text);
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

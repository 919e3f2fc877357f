/** The waits of `gyre leaks` neither make nor hide a leak, on the fake machine. */
import { assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import { test } from "../../support/permissions.ts";
import { experiment } from "../../support/leaks/experiment.ts";
import type { Host, Program } from "../../support/leaks/fake_machine.ts";
import { PLAIN, programOf } from "../../support/leaks/fake_nodes.ts";
import { everyNth } from "../../support/form.ts";

const KEPT = { file: "node.go", line: 9 };
const MINUTE_MS = 60_000;

/** Answers each request, after calling the function that `start` returns. */
const answering =
  (start: (host: Host) => (() => void) | void): Program => (host) => {
    const onRequest = start(host);
    return ({ type, msg_id }, src) => {
      onRequest?.();
      host.send(src, { type: `${type}_ok`, in_reply_to: msg_id });
    };
  };

async function textOf(program: Program, nodes = 1): Promise<string> {
  return (await experiment(program, { nodes, tableLimit: 100 })).text;
}

/** Returns a list of objects at one site. */
function listOf({ heap }: Host, bytes = 100) {
  const frees: (() => void)[] = [];
  return {
    add: () => void frees.push(heap.allocate(KEPT, bytes)),
    clear: () => frees.splice(0).forEach((free) => free()),
  };
}

test("waits: in no question does a node's timer fire late", async () => {
  const gaps = new Set<number>();
  const program: Program = (host) => {
    let lastMs = host.nowMs();
    host.every(1000, () => {
      gaps.add(Math.round(host.nowMs() - lastMs));
      lastMs = host.nowMs();
    });
    return ({ type, msg_id, in_reply_to }, src) => {
      if (in_reply_to) return;
      if (type === "broadcast") {
        // The long timeout makes Gyre wait for it, and measure it.
        host.after(5 * MINUTE_MS, host.heap.allocate(KEPT, 100));
        host.send(host.peers[0]!, { type: "tell", msg_id: 1 });
      }
      host.send(src, { type: `${type}_ok`, in_reply_to: msg_id });
    };
  };
  match(await textOf(program, 2), /^No leak: [^]*\nReplies that came late/);
  assertEquals([...gaps], [1000]);
});

/** Sends four heartbeats a second, and reports each, and each silence of its peer. */
const beating =
  (
    start: (host: Host) => { onBeat?(): void; onSilence(): void },
    timeoutMs = 10_000,
  ): Program =>
  (host) => {
    const { onBeat, onSilence } = start(host);
    let heardMs: number | undefined = host.nowMs();
    host.every(250, () => {
      if (heardMs !== undefined && host.nowMs() > heardMs + timeoutMs) {
        heardMs = undefined;
        onSilence();
      }
      host.send(host.peers[0]!, { type: "beat" });
      onBeat?.();
    });
    return ({ type, msg_id }, src) => {
      if (type === "beat") heardMs = host.nowMs();
      else host.send(src, { type: `${type}_ok`, in_reply_to: msg_id });
    };
  };

test("waits: a table that only an outage empties leaks in a healthy cluster", async () => {
  const program = beating((host) => {
    const { add, clear } = listOf(host);
    return { onBeat: add, onSilence: clear };
  });
  match(await textOf(program, 2), /^Leak: in a healthy .*\n {2}node.go:9 /);
});

test("waits: a log entry for each election is no leak, also if each round of loss causes one", async () => {
  for (const timeoutMs of [10_000, 1500]) {
    const start = (host: Host) => ({ onSilence: listOf(host, 900).add });
    match(await textOf(beating(start, timeoutMs), 2), /^No leak/);
  }
});

test("waits: a table that is emptied only when the clients are gone leaks", async () => {
  const program = answering((host) => {
    const list = listOf(host);
    let lastMs = 0;
    host.every(1000, () => host.nowMs() > lastMs + MINUTE_MS && list.clear());
    return () => {
      lastMs = host.nowMs();
      list.add();
    };
  });
  match(await textOf(program), /^Leak: .* 100 bytes for each request/);
});

test("waits: the leak of a timer that fires twice a minute is found", async () => {
  const program = answering((host) =>
    void host.every(29_000, listOf(host, 500).add)
  );
  const { text } = await experiment(program, { nodes: 1, tableLimit: 3 });
  match(text, /^Leak: in a healthy cluster .* an hour/);
});

test("waits: a table that has room for the repeated rounds leaks beside callbacks that expire", async () => {
  const program = programOf({
    ...PLAIN,
    leak: "table-entry",
    leakBytes: 300,
    intervalMs: 20_000,
    deadlineMs: 93_000,
  });
  match(await textOf(program, 3), /^Leak: .*\n {2}node.go:6 /);
});

test("waits: threads that timeouts leave behind are found before they exhaust the machine", async () => {
  const program = programOf({
    ...PLAIN,
    leak: "thread",
    intervalMs: 20_000,
    deadlineMs: 16_000,
  });
  match(await textOf(program, 3), /^Leak: .* threads? behind/);
});

test("waits: those threads are also found if the timeout outlasts the rounds after the wait", async () => {
  const program = programOf({
    ...PLAIN,
    leak: "thread",
    spreads: "once",
    deadlineMs: 60_000,
  });
  match(await textOf(program, 3), /^Leak: .* threads? behind/);
});

test("waits: a timer's leak is found in a table that grows in jumps", async () => {
  for (const intervalMs of everyNth(3, [500, 700, 900], 1)) {
    const program = answering(({ heap, every }) => {
      const reserve = heap.table(KEPT, 100);
      let entries = 0;
      every(intervalMs, () => reserve(++entries));
    });
    match(await textOf(program), /^Leak: in a healthy cluster .* an hour/);
  }
});

/** Each style returns a function that adds an entry, which is gone after `ms`. */
const EXPIRIES: Record<string, (host: Host, ms: number) => () => void> = {
  "a timer for each entry": ({ heap, after }, ms) => () =>
    after(ms, heap.allocate(KEPT, 100)),
  "a table that never shrinks": ({ heap, after }, ms) => {
    const reserve = heap.table(KEPT, 100);
    let entries = 0;
    return () => {
      reserve(++entries);
      after(ms, () => entries--);
    };
  },
  "a timer that removes all entries": (host, ms) => {
    const { add, clear } = listOf(host);
    host.every(ms, clear);
    return add;
  },
  "two generations, without a timer": (host, ms) => {
    let [young, old, startMs] = [listOf(host), listOf(host), 0];
    return () => {
      if (host.nowMs() > startMs + ms / 2) {
        old.clear();
        [young, old, startMs] = [old, young, host.nowMs()];
      }
      young.add();
    };
  },
};

for (const [turn, [style, start]] of Object.entries(EXPIRIES).entries()) {
  test(`waits: entries of requests or of a timer may stay for ten minutes, with ${style}`, async () => {
    for (const minutes of everyNth(3, [10, 4, 1], turn)) {
      const ms = minutes * MINUTE_MS;
      const forRequests = answering((host) => start(host, ms));
      const forTicks = answering((host) =>
        void host.every(500, start(host, ms))
      );
      match(await textOf(forRequests), /^No leak/);
      match(await textOf(forTicks), /^No leak/);
    }
  });
}

test("waits: a late reply misses a timeout of a minute", async () => {
  const program: Program = (host) => {
    const pending = new Set<number>();
    let lastId = 0;
    return ({ type, msg_id, in_reply_to }, src) => {
      if (in_reply_to) {
        // Only a reply after its timeout has a negative entry.
        if (pending.delete(-in_reply_to)) host.heap.allocate(KEPT, 100);
        return pending.delete(in_reply_to);
      }
      if (type === "broadcast") {
        const id = ++lastId;
        pending.add(id);
        host.after(MINUTE_MS, () => pending.delete(id) && pending.add(-id));
        host.send(host.peers[0]!, { type: "tell", msg_id: id });
      }
      host.send(src, { type: `${type}_ok`, in_reply_to: msg_id });
    };
  };
  match(await textOf(program, 2), /^Leak: each reply that arrives late /);
});

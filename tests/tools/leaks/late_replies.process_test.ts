/** Leaks of late and repeated replies, and growth that they must not be blamed for. */
import { doesNotMatch, equal, match } from "node:assert/strict";
import { test } from "../../support/permissions.ts";
import { experiment, type Setting } from "./experiment.ts";
import type { Host, Program } from "./fake_machine.ts";

const KEPT = { file: "node.go", line: 9 };
const PASS = /^No leak: [^]*\nReplies that came late or twice caused no/;

type Event = "reply" | "late" | "repeated" | "unknown" | "retry";

/** Calls a peer or a service for each new value, with one retry after a timeout. */
const calling = (
  watch: (host: Host) => (event: Event) => unknown,
  service?: string,
): Program =>
(host) => {
  const on = watch(host);
  /** What the next reply to each RPC would be. */
  const next = new Map<number, Event>();
  const call = (isRetry: boolean) => {
    const msg_id = next.size + 1;
    next.set(msg_id, "reply");
    host.send(service ?? host.peers[0]!, {
      type: "read",
      key: 1,
      msg_id,
      isRetry,
    });
    host.after(isRetry ? 10 : 100, () => {
      if (next.get(msg_id) !== "reply" || isRetry) return;
      next.set(msg_id, "late");
      call(true);
    });
  };
  return ({ type, msg_id, in_reply_to, isRetry }, src) => {
    if (in_reply_to) {
      on(next.get(in_reply_to) ?? "unknown");
      return next.has(in_reply_to) && next.set(in_reply_to, "repeated");
    }
    if (isRetry) on("retry");
    if (type === "broadcast") call(false);
    host.send(src, { type: `${type}_ok`, in_reply_to: msg_id });
  };
};

const keeping = (events: Event[], limit = Infinity) => ({ heap }: Host) => {
  const kept: (() => void)[] = [];
  return (event: Event) => {
    if (events.includes(event)) kept.push(heap.allocate(KEPT, 100));
    if (kept.length > limit) kept.shift()!();
  };
};

const textOf = async (program: Program, setting: Setting = {}) =>
  (await experiment(program, { tableLimit: 300, ...setting })).text;

test("leaks: a late reply that stays is named with each kind of probe and time", async () => {
  for (
    const setting of [{ nodes: 5 }, { isSampled: true }, { isRealTime: true }]
  ) {
    match(
      await textOf(calling(keeping(["late"])), setting),
      /^Leak: each reply that arrives late .*\n {2}node.go:9 .* late replies\nLate replies cause it/,
    );
  }
});

test("leaks: a node that keeps only second replies is told so", async () =>
  match(
    await textOf(calling(keeping(["repeated"]))),
    /^Leak: each reply that arrives a second time leaves 100 bytes/,
  ));

test("leaks: a late reply of a service is a leak with that condition", async () =>
  match(
    await textOf(calling(keeping(["late"]), "seq-kv")),
    /^Leak, but only if a service answers late: [^]*--strict/,
  ));

test("leaks: a table of recent ids passes, even if real replies can't fill it in time", async () => {
  const strays: Event[] = ["late", "repeated", "unknown"];
  const setting = { tableLimit: 10_000, steps: 300_000 };
  for (const limit of [10, 1000, 16_384]) {
    match(await textOf(calling(keeping(strays, limit)), setting), PASS);
  }
  match(await textOf(calling(keeping(["late"], 200))), PASS);
  match(await textOf(calling(keeping(strays)), setting), /^Leak: /);
});

test("leaks: late replies are not blamed for data, for retries, or for made-up ids", async () => {
  const acknowledgements: Program = ({ heap, peers, send }) => {
    const open = new Set<number>();
    return ({ type, msg_id, in_reply_to }, src) => {
      if (in_reply_to) {
        return open.delete(in_reply_to) && heap.allocate(KEPT, 100);
      }
      send(src, { type: `${type}_ok`, in_reply_to: msg_id });
      if (type !== "broadcast") return;
      open.add(msg_id);
      send(peers[0]!, { type: "tell", msg_id });
    };
  };
  match(await textOf(acknowledgements), PASS);
  for (const event of ["retry", "unknown"] as const) {
    const program = calling((host) => {
      const both = [keeping(["late"], 20)(host), keeping([event])(host)];
      return (event) => both.forEach((on) => on(event));
    });
    match(await textOf(program), PASS);
  }
});

test("leaks: a node that fails at a late reply keeps its pass, which says what is unchecked", async () => {
  const failures = [
    ({ send }: Host) => send("nobody", { type: "help" }),
    ({ log }: Host) => log("thread 'nobody' panicked at a.rs:1:1: no"),
  ];
  for (const fail of failures) {
    const text = await textOf(
      calling((host) => (event) => event === "late" && fail(host)),
    );
    match(
      text,
      /^No leak: [^]*late or repeated replies of peers \(in that run, .*'nobody'/,
    );
    doesNotMatch(text, PASS);
  }
});

test("leaks: a node that allocates only at its first late reply needs only one further cluster", async () => {
  let starts = 0;
  const counting = calling((host) => {
    starts++;
    return keeping(["late"], 1)(host);
  });
  match(await textOf(counting), PASS);
  equal(starts, 3 * 5);
});

test("leaks: a list that doubles its capacity is never taken for one with a limit", async () => {
  // With one of these first capacities, the spare room would hold a step that is slightly too small.
  for (const size of [15, 15.5, 15.75, 16, 16.5]) {
    const program = calling(({ heap }) => {
      const reserve = heap.table(KEPT, 8);
      let length = 0;
      return (event) =>
        event !== "reply" && event !== "retry" &&
        reserve(Math.max(size, ++length));
    });
    match(
      await textOf(program, { nodes: 2, tableLimit: 2500, steps: 100_000 }),
      /^Leak: /,
    );
  }
});

test("leaks: a run that ends while late replies are suspected is no pass", async () => {
  const program = calling(keeping(["late", "unknown"]));
  const verdicts = new Set<string>();
  for (let steps = 10_000; steps < 200_000; steps *= 1.5) {
    const { verdict } = await experiment(program, { steps: Math.round(steps) });
    verdicts.add(verdict.verdict);
  }
  equal([...verdicts].join(), "unknown,leak");
});

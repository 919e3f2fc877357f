/** Leaks of late and repeated replies, and growth that they must not be blamed for. */
import { doesNotMatch, equal, match } from "node:assert/strict";
import { test } from "../../../support/permissions.ts";
import type { Host, Program } from "../../../support/leaks/fake_machine.ts";
import { calling, keeping, KEPT, PASS, textOf } from "./late_nodes.ts";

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

/** The unreliable target of the RPCs in the workload `callbacks`. */
import { assertEquals } from "@std/assert";
import type { Body, Message } from "../../../../lib/core/rpc/message.ts";
import { CallbackTarget } from "../../../../lib/testing/maelstrom/workloads/callback_target.ts";

/** Sends a request from n1, and returns all replies that it will ever get. */
function ask(target: CallbackTarget, body: Body, atMs = 1000): Message[] {
  const replies: Message[] = [];
  const timers = new Map<() => void, number>();
  let nowUs = atMs * 1000;
  target.receive({ src: "n1", dest: target.id, body }, {
    nowUs: () => nowUs,
    schedule(us, run) {
      timers.set(run, us);
      return () => timers.delete(run);
    },
  }, (reply) => replies.push(reply));
  for (const [run, us] of timers) {
    nowUs = us;
    run();
  }
  return replies;
}

const echo = (id: number) => ({ type: "echo", echo: id, msg_id: id });

Deno.test("callback target: its id is unused, and never the samples' n2", () => {
  const clusters = [["n1"], ["n3", "n4"], ["a", "b", "c"]];
  assertEquals(clusters.map((ids) => new CallbackTarget(ids, 1).id), [
    "n3",
    "n5",
    "n4",
  ]);
});

Deno.test("callback target: a node's first RPCs are lost, answered, and slowly refused", () => {
  const target = new CallbackTarget(["n1"], 1);
  const reply = (body: Body) => [{ src: "n3", dest: "n1", body }];
  assertEquals(ask(target, echo(0)), []);
  assertEquals(
    ask(target, echo(1)),
    reply({ type: "echo_ok", echo: 1, in_reply_to: 1 }),
  );
  assertEquals(
    ask(target, echo(2)),
    reply({
      type: "error",
      code: 10,
      text: "refused by the test",
      in_reply_to: 2,
    }),
  );
  assertEquals([...target.rpcs.values()], [{ msgId: 0, repliedAt: [] }, {
    msgId: 1,
    repliedAt: [1000],
  }, { msgId: 2, repliedAt: [1700] }]);
});

Deno.test("callback target: repeats, other types and messages without a msg_id get no reply", () => {
  const target = new CallbackTarget(["n1"], 1);
  const bodies = [echo(0), echo(0), { ...echo(1), type: "other" }, {
    type: "echo",
    echo: 2,
  }];
  assertEquals(bodies.flatMap((body) => ask(target, body)), []);
  assertEquals([...target.rpcs.keys()], [0, 2]);
});

Deno.test("callback target: repeated and late replies begin 2.5 s after the first RPC", () => {
  function delaysAt(atMs: number): Set<string> {
    const target = new CallbackTarget(["n1"], 1);
    ask(target, echo(0), 1000);
    for (let id = 1; id < 40; id++) ask(target, echo(id), atMs);
    return new Set(
      [...target.rpcs.values()].map(({ repliedAt }) =>
        repliedAt.map((at) => at - atMs).join()
      ),
    );
  }
  assertEquals(delaysAt(3499), new Set(["", "0", "700"]));
  assertEquals(delaysAt(3500), new Set(["", "0", "700", "0,100", "3100"]));
});

/** Replies that arrive late, and the signal that ends a run. */
import { assertEquals } from "@std/assert";
import { HeldReplies } from "../../../../lib/tools/leaks/by_line/held_replies.ts";
import { Stop } from "../../../../lib/tools/leaks/by_line/stop.ts";
import type { TestTime } from "../../../../lib/tools/process/machine.ts";

function heldReplies(count: number) {
  const events: unknown[] = [];
  const clock = { nowUs: 0 };
  const time = {
    nowUs: () => clock.nowUs,
    sleep: (ms: number) => events.push(`${ms} ms`),
  };
  const held = new HeldReplies(
    time as unknown as TestTime,
    6000,
    ({ body }) => events.push(body.in_reply_to),
  );
  for (let id = 0; id < count; id++) {
    held.add({ src: "a", dest: "b", body: { type: "ok", in_reply_to: id } });
  }
  return { held, events, clock };
}

Deno.test("held replies: none arrives before its delay, and some means one in seven", async () => {
  const { held, events, clock } = heldReplies(15);
  clock.nowUs = 5_999_999;
  await held.release("all");
  await held.deliverImitations(1);
  clock.nowUs++;
  await held.release("some");
  assertEquals([events, held.size, held.released], [["2 ms", 0, 7, 14], 12, 3]);
});

Deno.test("held replies: they arrive in batches, and made-up ones have unused ids", async () => {
  const { held, events, clock } = heldReplies(17);
  clock.nowUs = 6e6;
  await held.release("all");
  await held.release("all");
  await held.deliverImitations(2);
  assertEquals(
    [events.slice(-6), held.released],
    [[
      15,
      "2 ms",
      16,
      "2 ms",
      1e9,
      1e9 + 1,
    ], 17],
  );
});

Deno.test("stop: only the first reason counts", async () => {
  const end = new Stop();
  end.stop();
  end.stop({ verdict: "unknown", reason: "interrupted" });
  await end.stopped;
  assertEquals([end.isStopped, end.reason], [true, undefined]);
});

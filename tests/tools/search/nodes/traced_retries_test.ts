/** Endless retries in the trace of a simulation. */
import { assertEquals } from "@std/assert";
import { TracedRetries } from "../../../../lib/tools/search/nodes/traced_retries.ts";

function send(t: number, src: string, dest: string, body: object): object {
  return { t, e: "send", src, dest, body };
}

/** Whether 6 s of failed reads count as endless, after a client's request and another event. */
function isEndlessAfter(event: object, pauseAt = (_t: number) => 2): boolean {
  const retries = new TracedRetries();
  const events = [send(0, "c1", "n0", { type: "add", msg_id: 1 }), event];
  for (let t = 1; t < 6000; t += pauseAt(t)) {
    events.push(
      send(t, "n0", "lin-kv", { type: "read", key: "k", msg_id: t }),
      send(t, "lin-kv", "n0", { type: "error", code: 20, in_reply_to: t }),
    );
  }
  for (const one of events) retries.add(JSON.stringify(one));
  return retries.endless !== undefined;
}

Deno.test("traced retries: a loop is endless only if a client waits, and no fault had an effect", () => {
  assertEquals(isEndlessAfter({ e: "fault", kind: "partition" }), true);
  assertEquals(isEndlessAfter({ e: "fault", kind: "crash" }), false);
  assertEquals(isEndlessAfter({ e: "lost", why: "partition" }), false);
  assertEquals(isEndlessAfter(send(0, "n0", "c1", { in_reply_to: 1 })), false);
});

Deno.test("traced retries: a node that begins to pause between tries is only polling", () => {
  const partition = { e: "fault", kind: "partition" };
  assertEquals(isEndlessAfter(partition, (t) => t < 3000 ? 2 : 10), false);
});

/** The places in which a message waits for its receiver. */
import { assertEquals } from "@std/assert";
import { Mailbox } from "../../../lib/tools/runner/mailbox.ts";
import { StartGate } from "../../../lib/tools/runner/start_gate.ts";
import { ManualScheduler } from "../../support/runner/manual_scheduler.ts";

Deno.test("a mailbox sleeps whole milliseconds for its first item, and even earlier items wait meanwhile", async () => {
  const time = new ManualScheduler();
  const received: string[] = [];
  const mailbox = new Mailbox<string>(time, {
    loses: (item) => item === "lost",
    receive: (item) => received.push(`${item} at ${time.nowUs()}`),
  });
  mailbox.put("at once", 999);
  assertEquals(received.splice(0), ["at once at 0"]);
  mailbox.put("first", 2900);
  mailbox.put("late", 5000);
  mailbox.put("lost", 90_000);
  for (const item of ["a", "b", "c"]) mailbox.put(item, 0);
  await time.runUntil(() => false);
  mailbox.put("last", 6000);
  await time.runUntil(() => false);
  assertEquals(received, [
    "first at 2000",
    "a at 2000",
    "b at 2000",
    "c at 2000",
    "late at 5000",
    "last at 6000",
  ]);
});

Deno.test("a starting node gets only its clients' lines, and the others in order once it has answered", () => {
  const sent: string[] = [];
  const gate = new StartGate((line) => sent.push(line));
  gate.write("first", "n1");
  gate.write("second", "lin-kv");
  gate.write("init", "c1");
  assertEquals([sent, gate.firstWaiting], [["init"], "first"]);
  gate.open();
  gate.open();
  gate.write("third", "n1");
  assertEquals(
    [sent, gate.firstWaiting],
    [["init", "first", "second", "third"], undefined],
  );
});

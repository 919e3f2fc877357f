import { assertEquals } from "@std/assert";
import { storedEvents } from "../../../../lib/tools/report/store/messages_file.ts";
import { TimedLogs } from "../../../../lib/tools/report/store/timed_logs.ts";
import { testOn } from "../../../support/report/test_on.ts";

Deno.test("a stored message has each of its arrivals, or the reason for its loss", () => {
  const envelope = { src: "n0", dest: "n1", body: { type: "tell" } };
  const line = JSON.stringify({ id: 1, ...envelope });
  const sent = { src: "n0", dest: "n1", sentUs: 1500, line };
  const messages = [
    { ...sent, arrivedUs: 2000, againUs: 2001, turn: 0 },
    { ...sent, lost: "partition" },
  ];
  const { result } = testOn(["3b"], [], { messages });
  const common = { t: 1.5, e: "send", ...envelope } as const;
  assertEquals(
    [...storedEvents(result, new TimedLogs(), 0)],
    [
      { ...common, m: 0, arrived: [2, 2.001], turn: 0 },
      { ...common, m: 1, arrived: [], lost: "partition" },
    ],
  );
});

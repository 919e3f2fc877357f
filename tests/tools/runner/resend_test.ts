import { assertEquals } from "@std/assert";
import type { HistoryEntry } from "../../../lib/testing/checkers/history.ts";
import type { Workload } from "../../../lib/testing/maelstrom/workload.ts";
import { VirtualTime } from "../../../lib/tools/process/virtual_time.ts";
import { TestNetwork } from "../../../lib/tools/runner/network.ts";
import { Resender } from "../../../lib/tools/runner/resend.ts";
import { Random } from "../../../lib/util/random.ts";
import { historyOf, SILENT } from "../../support/runner/records.ts";

interface Behaviour {
  replyMs?: number;
  /** Whether each request makes the node answer an earlier client. */
  hasBacklog?: boolean;
  loadMs?: number;
}

async function resend(
  entries: Partial<HistoryEntry>[],
  { replyMs, hasBacklog, loadMs = 0 }: Behaviour,
) {
  const time = new VirtualTime();
  const network = new TestNetwork(["n0"], {
    time,
    random: new Random(0, ""),
    latency: { distribution: "constant", meanMs: 0 },
    services: {},
    onSend() {},
    onRejection() {},
  });
  const earlier = network.connect(() => {});
  const sentMs: number[] = [];
  const reply = (dest: string) =>
    network.send({ src: "n0", dest, body: { type: "ok" } });
  network.started("n0", (_, src) => {
    sentMs.push(time.nowUs() / 1000);
    if (hasBacklog) reply(earlier);
    if (replyMs) time.sleep(replyMs).then(() => reply(src));
  });
  const workload = { request: ({ f }) => ({ type: f }) } as Workload;
  const resender = new Resender({
    time,
    network,
    workload,
    loadMs,
    patienceMs: undefined,
  });
  const hang = await resender.findHang(historyOf(...entries));
  time.stop();
  return { hang, sentMs, answered: [...resender.answered] };
}

Deno.test("a request hangs if four attempts in 30 s get no reply", async () => {
  const { hang, sentMs } = await resend([{}, SILENT, {}], {});
  assertEquals(sentMs, [0, 7500, 15_000, 22_500]);
  assertEquals<unknown>(hang, {
    entry: {
      f: "read",
      key: undefined,
      value: undefined,
      index: 3,
      process: "c1.0",
      node: "n0",
      request: { type: "read" },
      status: "info",
      invokedAt: 0,
      completedAt: Infinity,
      error: "no reply",
      unanswered: "timeout",
      final: false,
      probe: true,
    },
    finding: {
      check: "hang",
      outcome: "fail",
      text:
        'n0 never answered operation 1, "read". Sent again on a healed network, it got no reply in 30 s',
      kind: "no-progress",
      nodes: ["n0"],
      operations: [3, 1],
      type: "read",
    },
  });
});

Deno.test("the attempts last twice as long as a long load", async () => {
  assertEquals((await resend([SILENT], { loadMs: 20_000 })).sentMs, [
    0,
    10_000,
    20_000,
    30_000,
  ]);
});

Deno.test("a node that keeps answering earlier requests gets no verdict after 12 attempts", async () => {
  const { hang, sentMs, answered } = await resend([SILENT, SILENT], {
    hasBacklog: true,
  });
  assertEquals([hang, sentMs.length, answered], [undefined, 12, []]);
});

Deno.test("equal requests are sent once, and after 10 s, so are requests of one type", async () => {
  const read = (key: number) => ({ ...SILENT, request: { type: "read", key } });
  const entries = [read(1), read(1), read(2), read(3), read(4), {
    ...SILENT,
    f: "add",
  }];
  assertEquals(await resend(entries, { replyMs: 5000 }), {
    hang: undefined,
    sentMs: [0, 5000, 10_000, 15_000],
    answered: [0, 1, 2, 3, 4, 5],
  });
});

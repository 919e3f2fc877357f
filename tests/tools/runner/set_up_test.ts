import { assertEquals } from "@std/assert";
import { VirtualTime } from "../../../lib/tools/process/virtual_time.ts";
import { TestNetwork } from "../../../lib/tools/runner/network.ts";
import {
  askOnce,
  type SetUpFailure,
  startNodes,
} from "../../../lib/tools/runner/set_up.ts";
import { Random } from "../../../lib/util/random.ts";

/** Returns the failure and the silent node if n0 prints a body, or else other text, for a request. */
async function failureOf(type: string, output?: object | string) {
  const time = new VirtualTime();
  const network = new TestNetwork(["n0"], {
    time,
    random: new Random(0, ""),
    latency: { distribution: "constant", meanMs: 0 },
    services: {},
    onSend() {},
    onRejection() {},
  });
  network.started("n0", (_, dest) => {
    if (typeof output === "string") network.fromNode("n0", output);
    else if (output) {
      network.fromNode(
        "n0",
        JSON.stringify({
          src: "n0",
          dest,
          body: { in_reply_to: 1, ...output },
        }),
      );
    }
  });
  const failure = await askOnce(network, time, "n0", { type }, {}).catch((
    error: SetUpFailure,
  ) => error);
  time.stop();
  return failure && [failure.message, failure.silent];
}

Deno.test("set-up: init may take 10 s and another request 5 s, unless the node is ignored", async () => {
  assertEquals(await failureOf("init"), [
    'n0 has not replied to "init" within 10 s',
    "n0",
  ]);
  assertEquals(
    await failureOf("topology", { type: "topology_ok", in_reply_to: 2 }),
    ['n0 has not replied to "topology" within 5 s', "n0"],
  );
  assertEquals(await failureOf("init", "text"), [
    'n0 has not replied to "init"',
    "n0",
  ]);
});

Deno.test("set-up: a reply needs the right type and fields", async () => {
  assertEquals(await failureOf("topology", { type: "topology_ok" }), undefined);
  assertEquals(await failureOf("topology", { type: "ok" }), [
    'n0 replied to "topology" with "ok" instead of "topology_ok"',
    undefined,
  ]);
  assertEquals(
    await failureOf("topology", { type: "topology_ok", a: 1 }),
    [
      `n0 replied to "topology" with a malformed "topology_ok": unknown field 'a'`,
      undefined,
    ],
  );
  assertEquals(
    await failureOf("topology", { type: "error", code: 10, text: "no" }),
    [
      `n0 replied to "topology" with error 10: no. This workload's nodes must reply to it, even if they don't need it`,
      undefined,
    ],
  );
});

Deno.test("set-up: each step is spread over 10 ms for each node, and at most 500 ms", async () => {
  const stepTimes = async (nodes: number) => {
    const time = new VirtualTime();
    const steps = new Set<string>();
    const note = (step: string) => () =>
      Promise.resolve(void steps.add(`${step} ${time.nowUs() / 1000}`));
    await startNodes(
      Array(nodes).fill("n0"),
      time,
      { fraction: () => 0.5 } as Random,
      { start: note("start"), init: note("init") },
    );
    return [...steps];
  };
  assertEquals(await stepTimes(4), ["start 20", "init 40"]);
  assertEquals(await stepTimes(60), ["start 250", "init 500"]);
});

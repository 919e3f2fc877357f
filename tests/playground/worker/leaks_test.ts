/** The check for leaks, on runs of real code. */
import { assert, assertEquals } from "@std/assert";
import { leak } from "../../../playground/lessons/leak.ts";
import { type Choices, createRun } from "../../../playground/runs.ts";
import { describeLeaks } from "../../../playground/worker/leak_text.ts";
import { loadAt, playToEnd } from "./loaded.ts";

const HOUR = "{ timeoutMs: 3_600_000 }";
const N0_LEAKS =
  "n0 leaks: it keeps requests in memory for 1 hour, although no reply comes";
const PILE =
  "Requests pile up at n0: they have waited for over 10 s, and their timeout is 1 hour";

/** A run in which n0 runs a statement every 500 ms, and n1 answers "ask" with `answer`. */
function runOf(statement: string, answer = "({})", choices: Choices = {}) {
  const source = `export function setUp(node) {
    node.on("echo", ({ body }) => ({ echo: body.echo }));
    node.on("ask", async (request) => ${answer});
    const ask = (dest, options) => node.rpc(dest, { type: "ask" }, () => {}, options);
    let turn = 0;
    node.every(500, () => {
      if (node.nodeId !== "n0") return;
      turn++;
      ${statement}
    });
  }`;
  return createRun("echo", { nodes: 2, operations: 4, source, ...choices });
}

async function endOf(...args: Parameters<typeof runOf>) {
  const { session } = await loadAt(0, runOf(...args));
  return await playToEnd(session);
}

Deno.test("leaks: a lost request with a timeout of over five minutes leaks, and the run doesn't wait for it", async () => {
  const { leak, nowMs, endMs, nodes } = await endOf(`ask("nobody", ${HOUR})`);
  assertEquals(leak, { nodes: ["n0"], isCertain: true, said: N0_LEAKS });
  assertEquals([nowMs, endMs], [36_000, 36_000]);
  assert(nodes[0]!.pending > 60);
  for (const [timeoutMs, leaks] of [[300_000, false], [300_001, true]]) {
    const frame = await endOf(`ask("nobody", { timeoutMs: ${timeoutMs} })`);
    assertEquals(frame.leak !== undefined, leaks);
  }
});

Deno.test("leaks: one lost request or reply is enough, from the moment of its loss", async () => {
  for (const type of ["ask", "ask_ok"]) {
    let { session, frame } = await loadAt(0, runOf(`ask("n1", ${HOUR})`));
    const find = () => frame.flying.find((message) => message.type === type);
    while (!find()) frame = await session.step();
    const { nowMs } = frame;
    assertEquals(frame.leak, undefined);
    ({ frame } = await session.intervene({ kind: "drop", message: find()!.m }));
    assertEquals(frame.leak?.said, N0_LEAKS);
    assertEquals((await playToEnd(session)).leak?.said, N0_LEAKS);
    assertEquals((await session.seek({ atMs: nowMs - 1 })).leak, undefined);
  }
});

Deno.test("leaks: a network that loses messages at random shows them, too", async () => {
  const faults = [{
    kind: "loss",
    at: 1000,
    until: 3000,
    probability: 1,
  }] as const;
  const frame = await endOf(`ask("n1", ${HOUR})`, "({})", { faults });
  assertEquals(frame.leak?.said, N0_LEAKS);
});

Deno.test("leaks: a crash doesn't undo a leak, but a reply that it loses is none", async () => {
  const crash = { kind: "crash", node: "n0" } as const;
  const leaky = await loadAt(3000, runOf(`ask("nobody", ${HOUR})`));
  assertEquals(
    (await leaky.session.intervene(crash)).frame.leak?.said,
    N0_LEAKS,
  );

  let { session, frame } = await loadAt(0, runOf(`ask("n1", ${HOUR})`));
  while (frame.nodes[0]!.pending === 0) frame = await session.step();
  await session.intervene(crash);
  assertEquals((await playToEnd(session)).leak, undefined);
});

Deno.test("leaks: the loss of one copy of a message is none", async () => {
  let { session, frame } = await loadAt(0, runOf(`ask("n1", ${HOUR})`));
  const find = () => frame.flying.find(({ type }) => type === "ask");
  while (!find()) frame = await session.step();
  const message = find()!.m;
  await session.intervene({ kind: "duplicate", message });
  ({ frame } = await session.intervene({ kind: "drop", message }));
  assertEquals(frame.leak, undefined);
  assertEquals((await playToEnd(session)).leak, undefined);
});

Deno.test("leaks: requests that arrive but get no reply pile up, and the run has no verdict", async () => {
  const { session, frame } = await loadAt(
    14_000,
    runOf(`ask("n1", ${HOUR})`, "undefined"),
  );
  assertEquals(frame.leak, undefined);
  assertEquals((await session.seek({ atMs: 16_000 })).leak, {
    nodes: ["n0"],
    isCertain: false,
    said: PILE,
  });
  assertEquals((await playToEnd(session)).leak?.said, PILE);
});

Deno.test("leaks: with a signal that is never aborted, the run has no verdict", async () => {
  const { leak } = await endOf(
    `ask("nobody", { ...${HOUR}, signal: new AbortController().signal })`,
  );
  assertEquals(leak, { nodes: ["n0"], isCertain: false, said: PILE });
});

const CORRECT = {
  "replies that come": [`ask("n1", ${HOUR})`],
  "replies that take 20 s": [
    `if (turn < 20) ask("n1", ${HOUR})`,
    "(await node.sleep(20_000), {})",
  ],
  "replies that a timer sends, until timers stop at the end of the run": [
    `ask("n1", ${HOUR})`,
    "void node.after(12_000, () => node.reply(request, {}))",
  ],
  "a few requests that stay open": [
    `if (turn < 10) ask("n1", ${HOUR})`,
    "undefined",
  ],
  "a few requests that stay open at each of two nodes": [
    `if (turn < 10) for (const id of node.nodeIds) ask(id, ${HOUR})`,
    "undefined",
  ],
  "requests that the node cancels itself": [
    `const stop = new AbortController();
     node.after(8000, () => stop.abort());
     ask("nobody", { ...${HOUR}, signal: stop.signal });`,
  ],
  "a long timeout with a near deadline": [
    `ask("nobody", { ...${HOUR}, deadline: node.now() + 2000 })`,
  ],
  "many requests that are reaped": [
    `for (let i = 0; i < 30; i++) ask("nobody", {})`,
  ],
} as const;

for (const [name, [statement, answer]] of Object.entries(CORRECT)) {
  Deno.test(`leaks: none with ${name}`, async () => {
    const { leak, broken, doubt } = await endOf(statement, answer);
    assertEquals([leak, broken, doubt], [undefined, [], undefined]);
  });
}

Deno.test("leaks: a pile that a crash has freed is none", async () => {
  const statement = `if (node.now() < 7000) ask("n1", ${HOUR})`;
  const { session } = await loadAt(19_000, runOf(statement, "undefined"));
  const { frame } = await session.intervene({ kind: "crash", node: "n0" });
  assertEquals(frame.leak, undefined);
});

Deno.test("leaks: in the lesson, the pile grows for five minutes, until the run ends", async () => {
  const { session } = await loadAt(300_000, leak.run);
  const { nodes, nowMs } = await playToEnd(session);
  assert(nowMs > 300_000 && nowMs < 330_000);
  assert(nodes[0]!.pending > 2000 && nodes[1]!.pending < 12);
});

Deno.test("leaks: the sentence names all nodes that are certain to leak, and their shortest timeout", () => {
  const said = (...leaks: [string, number, boolean][]) =>
    describeLeaks(
      leaks.map(([node, timeoutMs, isCertain]) => ({
        node,
        timeoutMs,
        isCertain,
      })),
    )?.said;
  assertEquals(
    said(["n0", 7_200_000, true], ["n1", 1e6, false], ["n2", 5_400_000, true]),
    "n0 and n2 leak: they keep requests in memory for 90 minutes, although no reply comes",
  );
  assertEquals(
    said(["n1", 1e9, true]),
    "n1 leaks: it keeps requests in memory for 277 hours, although no reply comes",
  );
  assertEquals(said(), undefined);
});

Deno.test("doubt: a run is no pass without the clients' requests, or if a check can't decide", async () => {
  const idle = await endOf("", "({})", { operations: 0 });
  assertEquals(idle.doubt, "no client has sent requests in this run");
  const source = `export function setUp(node) {
    let n = 0;
    node.on("echo", ({ body }) => ({ echo: ++n === 2 ? "wrong" : body.echo }));
  }`;
  const { session } = await loadAt(200, runOf("", "({})", { source }));
  const body = { type: "echo", echo: "by hand" };
  await session.intervene({ kind: "send", src: "c9", dest: "n0", body });
  const { broken, doubt } = await playToEnd(session);
  assertEquals(broken, []);
  assert(doubt?.includes("messages sent by interventions may be the reason"));
});

Deno.test("remark: a pass says how many requests got no reply, unless a fault explains that", async () => {
  const source = `export function setUp(node) {
    let n = 0;
    node.on("echo", async ({ body }) => {
      if (n++ === 0) await node.sleep(6000);
      return { echo: body.echo };
    });
  }`;
  const remarkWith = async (choices: Choices) => {
    const { session } = await loadAt(
      0,
      runOf("", "({})", { source, ...choices }),
    );
    await playToEnd(session);
    return (await session.panels({})).remark;
  };
  assert(
    /^2 of \d+ requests got no reply in time/.test((await remarkWith({}))!),
  );
  const pause = { kind: "pause", node: "n0", atMs: 19_000 } as const;
  assertEquals(await remarkWith({ interventions: [pause] }), undefined);
});

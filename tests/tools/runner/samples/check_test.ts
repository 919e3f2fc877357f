import { assertEquals } from "@std/assert";
import {
  checkSample,
  explainEarlyExit,
  type Pipe,
  type SampleOptions,
} from "../../../../lib/tools/runner/samples/check.ts";
import { compare } from "../../../../lib/tools/runner/samples/compare.ts";
import { readMessage } from "../../../../lib/tools/runner/samples/messages.ts";
import type {
  Output,
  Piping,
} from "../../../../lib/tools/runner/samples/pipe.ts";

const request = (msg_id: number, src = "c1") =>
  JSON.stringify({ src, dest: "n0", body: { type: "a", msg_id } });
const reply = (in_reply_to: number, fields = {}, dest = "c1") =>
  JSON.stringify({ dest, body: { type: "a_ok", in_reply_to, ...fields } });
const sampleOf = (input: string[], expected: string[]) => ({
  name: "s",
  input,
  expected,
  timeoutMs: 5000,
});

const FIRST = reply(1, { msg_id: 0 });
/** It lists only the reply to its first request. */
const PARTIAL = sampleOf([request(1), request(2), request(3)], [FIRST]);

/** Returns a pipe whose runs print `FIRST` and exit, except for some changes. */
function fakePipe(
  change: (run: number, piping: Piping) => Partial<Output> = () => ({}),
) {
  const runs: Piping[] = [];
  const pipe: Pipe = (piping) =>
    Promise.resolve({
      lines: [FIRST],
      log: [],
      exit: { code: 0, signal: null },
      isCut: false,
      ms: 1,
      ...change(runs.push(piping), piping),
    } as Output);
  return { pipe, runs };
}

const check = (
  mode: SampleOptions["mode"],
  change?: Parameters<typeof fakePipe>[0],
  args: string[] = [],
) => checkSample(PARTIAL, fakePipe(change).pipe, { mode, args });

Deno.test("a sample runs 20 times in real time, but for only a second", async () => {
  assertEquals((await check("real-time")).runs, 20);
  assertEquals((await check("real-time", () => ({ ms: 250 }))).runs, 4);
  assertEquals((await check("virtual-time", () => ({ ms: 5000 }))).runs, 2);
  assertEquals((await check("once")).runs, 1);
});

Deno.test("a sample's runs end at a difference, or if the first one doesn't exit", async () => {
  const { runs, difference } = await check(
    "real-time",
    (run) => run === 3 ? { lines: ["x"] } : {},
  );
  assertEquals([runs, difference?.found], [3, "x"]);
  assertEquals(
    (await check("real-time", () => ({ exit: undefined } as object))).runs,
    1,
  );
});

Deno.test("a run that favours the main thread fails only if it exits too early", async () => {
  const slowed = (output: object) =>
    check("virtual-time", (_, { favoursMain }) => favoursMain ? output : {});
  assertEquals((await slowed({ lines: ["x"] })).difference, undefined);
  assertEquals(
    (await slowed({ lines: [], exit: undefined })).difference,
    undefined,
  );
  assertEquals((await slowed({ lines: [] })).difference?.line, 1);
});

Deno.test("a sample's result is the run with the fewest replies", async () => {
  const all = [FIRST, reply(2), reply(3)];
  const result = await check(
    "real-time",
    (run) => ({ lines: all.slice(0, { 2: 2, 5: 1 }[run]) }),
  );
  assertEquals([result.lines, result.incompleteRuns], [[FIRST], 2]);
});

Deno.test("a program with a random first id is told to start at 0, if it obeys and the user hasn't chosen", async () => {
  const startsAt =
    (msg_id: number, obeys = true) => (_: number, { args }: Piping) =>
      obeys && args.at(-1) === "0" ? {} : { lines: [reply(1, { msg_id })] };
  const told = await check("once", startsAt(2 ** 20), ["-v"]);
  assertEquals(
    [told.addedArgs, told.difference],
    [["--first-msg-id", "0"], undefined],
  );
  assertEquals(
    (await check("once", startsAt(2 ** 20 - 1))).addedArgs,
    undefined,
  );
  assertEquals(
    (await check("once", startsAt(2 ** 20, false))).addedArgs,
    undefined,
  );
  assertEquals(
    (await check("once", startsAt(2 ** 20), ["-v", "--first-msg-id=7"]))
      .addedArgs,
    undefined,
  );
});

Deno.test("the end of the input is blamed if five runs with open stdin print all kinds of lines", async () => {
  const explain = async (change: (run: number) => Partial<Output>) => {
    const sample = sampleOf([], [FIRST, "text", '{"type":"b"}']);
    const early = { ...await check("once"), sample, addedArgs: ["b"] };
    const lines = ['{"type": "b"}', "text ", reply(9)];
    const { pipe, runs } = fakePipe((run) => ({ lines, ...change(run) }));
    await explainEarlyExit([await check("once"), early], pipe, ["a"]);
    const { args, timeoutMs, staysOpen } = runs[0]!;
    assertEquals([args, timeoutMs, staysOpen], [["a", "b"], 3000, true]);
    return [early.losesAtEnd, runs.length];
  };
  assertEquals(await explain(() => ({ ms: 1000 })), [true, 5]);
  assertEquals(await explain(() => ({ ms: 1001 })), [true, 1]);
  assertEquals(
    await explain((run) =>
      run === 4 ? { lines: [FIRST, "text", '{"type":"b","n":1}'] } : {}
    ),
    [false, 4],
  );
});

Deno.test("a complete sample allows no further line, and a partial one only messages", () => {
  assertEquals(
    compare(sampleOf([request(1)], [FIRST]), [FIRST, FIRST]).difference?.line,
    2,
  );
  assertEquals(
    compare(PARTIAL, [FIRST, reply(2), '{"type":"a_ok"}']).difference,
    {
      line: 3,
      expected: undefined,
      found: '{"type":"a_ok"}',
      allowsMessages: true,
    },
  );
  const body = '{"type":"a_ok","in_reply_to":1}';
  assertEquals(
    compare({ ...PARTIAL, expected: [body] }, [body, body]).difference,
    undefined,
  );
});

Deno.test("a difference says if it is only in msg_id", () => {
  assertEquals(compare(PARTIAL, [reply(1)]).difference?.isOnlyMsgId, true);
  assertEquals(
    compare(PARTIAL, [reply(1, {}, "c2")]).difference?.isOnlyMsgId,
    undefined,
  );
});

Deno.test("requests that a sample leaves open are reported if they get no reply, or error 10 or 13", () => {
  const sample = sampleOf(
    [1, 2, 3, 4, 5, 5].map((id) => request(id)).concat(reply(1, { msg_id: 9 })),
    [FIRST],
  );
  const error = (id: number, code: number) =>
    reply(id, { type: "error", code });
  const lines = [
    FIRST,
    error(2, 10),
    error(3, 13),
    error(4, 11),
    reply(5, { code: 10 }),
    reply(5, {}, "c2"),
  ];
  const { unanswered, unhandled, uncompared } = compare(sample, lines);
  assertEquals(unanswered, [{ line: 6, type: "a", src: "c1", msgId: 5 }]);
  assertEquals(unhandled.map(({ line, code }) => [line, code]), [
    [2, 10],
    [3, 13],
  ]);
  assertEquals(uncompared, lines.slice(1));
  assertEquals(
    compare({ ...sample, expected: ["text"] }, ["text"]).unanswered,
    [],
  );
});

Deno.test("a message is an object with a dest and a body, or with a type", () => {
  assertEquals(readMessage(' {"type":"a"} '), {
    envelope: undefined,
    body: { type: "a" },
  });
  for (
    const line of ["{", "[{}]", "{a}", '{"body":{}}', '{"dest":1,"body":1}']
  ) assertEquals(readMessage(line), undefined);
});

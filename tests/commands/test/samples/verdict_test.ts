/** The verdict on samples, with programs that are functions. */
import { assertEquals } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import { linesIn } from "../../../../lib/commands/test/samples/lines.ts";
import { samplesOnPage } from "../../../../lib/commands/test/samples/page.ts";
import { samplesVerdict } from "../../../../lib/commands/test/samples/verdict.ts";
import { statementLines } from "../../../../lib/tools/diagnosis/words/note.ts";
import { checkSample } from "../../../../lib/tools/runner/samples/check.ts";
import type { Output } from "../../../../lib/tools/runner/samples/pipe.ts";

const message = (src: string, dest: string, body: object) =>
  JSON.stringify({ src, dest, body });
const request = (type: string, msg_id: number, src = "c1") =>
  message(src, "n1", { type, msg_id });
const reply = (in_reply_to: number, fields: object = {}, dest = "c1") =>
  message("n1", dest, { type: "ok", in_reply_to, ...fields });
const sample = (input: string[], expected: string[]) =>
  ["Input", ...input, "Expected Output", ...expected, ""].join("\n");

const REQUESTS = [request("init", 1), request("delays", 2)];
const PARTIAL = sample(REQUESTS, [reply(1)]);
const COMPLETE = sample(REQUESTS, [reply(1), reply(2)]);
const IN_VIRTUAL_TIME = { pace: {}, seed: 3, date: "2026-01-02" };

interface Options {
  /** The options of the test. */
  test?: object;
  args?: string[];
  isVerbose?: boolean;
  isStrict?: boolean;
  skipped?: string[];
  output?: Partial<Output>;
  /** The number of samples that run before an interruption. */
  endsAfter?: number;
}

async function verdictOn(
  page: string,
  program: string[] | ((args: readonly string[]) => string[]),
  { args = [], isVerbose = false, skipped = [], ...options }: Options = {},
) {
  const samples = samplesOnPage(linesIn(page, "task"));
  const pipe = ({ args }: { args: readonly string[] }) =>
    Promise.resolve({
      lines: Array.isArray(program) ? program : program(args),
      log: [],
      exit: { code: 0, signal: null },
      ms: 1,
      isCut: false,
      ...options.output,
    });
  const results = [];
  for (const sample of samples.slice(0, options.endsAfter)) {
    results.push(await checkSample(sample, pipe, { mode: "real-time", args }));
  }
  const isInterrupted = options.endsAfter !== undefined;
  const { ending, lines, json, repeat } = samplesVerdict(
    {
      samples,
      skipped,
      results,
      isInterrupted,
      isStrict: options.isStrict ?? false,
    },
    { ...options.test } as never,
    { program: "node", isVerbose },
  );
  return {
    grade: ending.grade,
    reservations: ending.reservations.map(({ kind }) => kind),
    text: statementLines(lines).join("\n"),
    json: JSON.parse(JSON.stringify(json)),
    repeat,
  };
}

Deno.test("samples: further messages pass if a request is left, and are counted", async () => {
  const further = [message("n1", "n2", { type: "gossip" }), reply(2)];
  const lines = [reply(1), ...further];
  const { grade, reservations, text, json } = await verdictOn(PARTIAL, lines);
  assertEquals([grade, reservations], ["valid", []]);
  match(text, /\n2 further messages were not compared.* them, add --verbose/);
  doesNotMatch(text, /gossip|Skipped|Gyre added/);
  assertEquals(json.samples[0].uncompared, further);

  const verbose = await verdictOn(PARTIAL, [reply(1), reply(2)], {
    isVerbose: true,
  });
  match(
    verbose.text,
    /not compared:\n {2}\{.*"in_reply_to":2\}\}\n1 further message was/,
  );
  match(verbose.text, /start of the output\.\n/);
  const whole = await verdictOn(COMPLETE, [reply(1), reply(2)], {
    isVerbose: true,
  });
  doesNotMatch(whole.text, /not compared/);
});

Deno.test("samples: a request that only the sample leaves out still needs its own reply", async () => {
  const wrong = [[], [reply(3)], [reply(2, {}, "c2")], [request("delays", 2)]];
  for (const further of wrong) {
    const { grade, text } = await verdictOn(PARTIAL, [reply(1), ...further]);
    assertEquals(grade, "valid");
    match(text, /^Valid: 1 sample passed, but 1 request got no reply\./);
    match(text, /\n {2}1 {2}passed, but 1 request got no reply\n/);
    match(
      text,
      /Hint: the request "delays" in line 2 of sample 1 got no reply\./,
    );
  }
  const twice = sample([request("a", 1), request("a", 1)], [reply(1)]);
  match((await verdictOn(twice, [reply(1)])).text, /line 2 .* got no reply/);
});

Deno.test("samples: a reply that only some runs lose is a reservation", async () => {
  let runs = 0;
  const program = () => ++runs % 5 === 0 ? [reply(1)] : [reply(1), reply(2)];
  match((await verdictOn(PARTIAL, program)).text, /no reply in 4 of 20 runs/);
});

Deno.test("samples: an unlisted error is a reservation only if no handler has answered", async () => {
  const verdictWith = (code: number, type = "error") =>
    verdictOn(PARTIAL, [reply(1), reply(2, { type, code })]);
  for (const code of [10, 13]) {
    const { text } = await verdictWith(code);
    match(
      text,
      new RegExp(`^Valid.*1 request got error ${code}\\.[^]*"delays"`),
    );
  }
  assertEquals((await verdictWith(0)).reservations, []);
  assertEquals((await verdictWith(10, "ok")).reservations, []);
});

Deno.test("samples: text fails after any sample, and a message after a complete one", async () => {
  const body = '{"type":"ok","in_reply_to":2}';
  for (const line of ["a log line", "", '{"level":"info"}', "1", body]) {
    const { grade, text } = await verdictOn(PARTIAL, [
      reply(1),
      line,
      reply(2),
    ]);
    assertEquals(grade, "invalid");
    match(text, /line 2 of the output is not a message.\n.*\(only messages\)/);
    match(text, line === body ? /needs "src"/ : /print logs to stderr/);
  }
  const { text } = await verdictOn(COMPLETE, [reply(1), reply(2), reply(2)]);
  match(text, /^Invalid[^]*line 3 .* not expected[^]*only if a sample leaves/);
  match((await verdictOn(PARTIAL, [reply(2), reply(1)])).text, /^Invalid/);
  doesNotMatch((await verdictOn(PARTIAL, [])).text, /Hint/);
});

Deno.test("samples: replies and messages without an id ask for no reply", async () => {
  const input = [reply(7, { msg_id: 2 }), message("n2", "n1", { type: "a" })];
  const { grade } = await verdictOn(sample(input, []), [reply(2)]);
  assertEquals(grade, "invalid");
});

Deno.test("samples: an exercise may answer with a body alone, or with text", async () => {
  const [first, second] = [1, 2].map((id) =>
    `{"type":"ok","in_reply_to":${id}}`
  );
  const reservationsOf = async (expected: string[], further: string[] = []) => {
    const lines = [...expected, ...further];
    const { grade, reservations } = await verdictOn(
      sample(REQUESTS, expected),
      lines,
    );
    return grade === "valid" ? reservations : grade;
  };
  assertEquals(await reservationsOf([first!]), ["missing-replies", "risk"]);
  assertEquals(await reservationsOf([first!], [second!]), []);
  assertEquals(await reservationsOf([first!, second!], [second!]), "invalid");
  assertEquals(await reservationsOf(["PARSED: c1"]), []);
});

Deno.test("samples: a program that never stops printing is not said to hang", async () => {
  const output = { exit: undefined, isCut: true } as never;
  const { text } = await verdictOn(PARTIAL, [reply(1), reply(2)], { output });
  match(text, /, with 1 hint[^]*but Gyre ended it after 2 lines/);
});

const numbered = (first: number) =>
  [1, 2].map((id) => reply(id, { msg_id: first + id - 1 }));
const NUMBERED = sample(REQUESTS, numbered(0));
const RANDOM = 2 ** 51;
const library = (args: readonly string[]) =>
  numbered(args.join(" ") === "echo --first-msg-id 0" ? 0 : RANDOM);

Deno.test("samples: a node on the library passes, and the verdict names the added flag", async () => {
  const { text } = await verdictOn(NUMBERED, library, { args: ["echo"] });
  match(text, /^Valid: 1 sample passed\.[^]*Gyre added --first-msg-id 0,/);
});

Deno.test("samples: only a failure with a random id gets the flag, unless the user has set it", async () => {
  const argsOf = async (page: string, first: number, args: string[] = []) => {
    const seen = new Set<string>();
    await verdictOn(page, (args) => {
      seen.add(args.join(" "));
      return numbered(first);
    }, { args });
    return [...seen];
  };
  assertEquals(await argsOf(NUMBERED, RANDOM), ["", "--first-msg-id 0"]);
  assertEquals(await argsOf(NUMBERED, 1), [""]);
  assertEquals(await argsOf(sample(REQUESTS, numbered(RANDOM)), RANDOM), [""]);
  const own = "--first-msg-id=random";
  assertEquals(await argsOf(NUMBERED, RANDOM, [own]), [own]);
});

Deno.test("samples: a difference in msg_id alone is named", async () => {
  const textOf = async (page: string, lines: string[]) =>
    (await verdictOn(page, lines)).text;
  const only = /differs only in msg_id, first in line 1\./;
  const fromOne = await textOf(NUMBERED, numbered(1));
  match(fromOne, only);
  match(fromOne, /counts up from 0\.$/);
  match(await textOf(NUMBERED, [reply(1), reply(2)]), only);

  const random = await textOf(NUMBERED, numbered(RANDOM));
  match(random, /library does so with --first-msg-id 0/);
  doesNotMatch(random, /Gyre added/);

  const unwanted = await textOf(PARTIAL, numbered(0));
  match(unwanted, only);
  doesNotMatch(unwanted, /Fix/);
  doesNotMatch(await textOf(NUMBERED, [reply(1), reply(3)]), /only in|Fix/);
});

Deno.test("samples: a damaged sample can pass, but it can't fail a program", async () => {
  const stray = sample(REQUESTS, ["Kopieren", reply(1)]);
  const { grade, text, json } = await verdictOn(stray, [reply(1)]);
  assertEquals([grade, json.verdict], ["refused", "unknown"]);
  match(
    text,
    /^Unclear sample: task:5 is text, .*\n {2}1 {2}unclear[^]*may be at fault/,
  );
  match(json.samples[0].doubt, /^task:5 is text/);
  assertEquals((await verdictOn(stray, ["Kopieren", reply(1)])).grade, "valid");
  match(
    (await verdictOn(stray + COMPLETE, [reply(1)])).text,
    /^Invalid: 1 of 2/,
  );

  const escaped = sample(REQUESTS, [reply(1).replace("_", "\\_")]);
  match(
    (await verdictOn(escaped, [reply(1)])).text,
    /^Unclear sample: task:5 is not JSON: column 48 has '\\'/,
  );
});

Deno.test("samples: an odd character in a string blames the page only if it is between strings, too", async () => {
  const page = sample(REQUESTS, [reply(1, { text: "a\u00a0b" })]);
  const plain = [reply(1, { text: "a b" })];
  match(
    (await verdictOn(page, plain)).text,
    /^Invalid[^]*Note: task:5 has a non-breaking space \(U\+00A0\)\. Check/,
  );
  match(
    (await verdictOn(page.replace(",", ",\u00a0"), plain)).text,
    /^Unclear sample: task:5 has a non-breaking space/,
  );
  const undecoded = page.replace("\u00a0", "\ufffd");
  assertEquals((await verdictOn(undecoded, plain)).grade, "refused");
});

Deno.test("samples: a flaw of the sample is named only where it may matter", async () => {
  const textOf = async (page: string, lines: string[]) =>
    (await verdictOn(page, lines)).text;
  const badInput = sample([...REQUESTS, "oops"], [reply(1)]);
  match(await textOf(badInput, []), /^Unclear sample: task:4 is text/);
  match(
    await textOf(badInput, [reply(1), reply(2)]),
    /^Valid: 1 sample passed\.[^]*\ntask:4 is text.* piped it in/,
  );
  const oddInput = sample([request("“a”", 1)], [reply(1)]);
  match(await textOf(oddInput, []), /^Invalid[^]*Note: task:2 has a curly/);
  doesNotMatch(await textOf(oddInput, [reply(1)]), /task:/);

  const lacksRequest = sample(REQUESTS, [reply(1), reply(3)]);
  match(
    await textOf(lacksRequest, []),
    /^Unclear sample: task:6 replies to a msg_id/,
  );
  doesNotMatch(await textOf(lacksRequest, [reply(1), reply(3)]), /task:/);
  match(
    await textOf(sample(REQUESTS, []), [reply(1), reply(2)]),
    /with 1 hint[^]*compared nothing/,
  );
  doesNotMatch(await textOf(sample([], []), []), /Hint/);

  const pattern = sample(REQUESTS, [reply(1), reply(2, { id: ".*" })]);
  match(
    await textOf(pattern, [reply(1), reply(2)]),
    /Note: task:6 has "\.\*".*is\.$/,
  );
  doesNotMatch(await textOf(pattern, [reply(3)]), /Note/);
});

Deno.test("samples: an interruption shows the results so far", async () => {
  const page = PARTIAL + COMPLETE + PARTIAL;
  const after = (endsAfter: number) =>
    verdictOn(page, [reply(1)], { endsAfter });
  const { grade, text, json } = await after(2);
  assertEquals([grade, json.passed], ["interrupted", false]);
  match(
    text,
    /^No verdict: interrupted after 2 of 3 samples, of which 1 failed\.\n {2}1 {2}passed.*\n {2}2 {2}failed\n\n/,
  );
  assertEquals(
    (await after(0)).text,
    "No verdict: interrupted after 0 of 3 samples.",
  );
});

Deno.test("samples: the verdict names the files that were skipped", async () => {
  const skipped = [..."abcdefghijkl"];
  const lines = [reply(1), reply(2)];
  const { text, json } = await verdictOn(COMPLETE, lines, { skipped });
  match(text, /\nSkipped a, b, .*, j and 2 more: /);
  assertEquals(json.skipped, skipped);
});

Deno.test("samples: a message that a footer cuts off its sample is named", async () => {
  const page = sample(REQUESTS, [reply(1), "", "Page 2 of 3", reply(2)]);
  const lines = [reply(1), reply(2, { wrong: true })];
  const { text } = await verdictOn(page + COMPLETE, lines, { endsAfter: 1 });
  match(text, /Hint: task:8 has a message that belongs to no sample/);
  doesNotMatch(text, /piped/);
  match(
    (await verdictOn(page, [])).text,
    /^Unclear sample: task:8 has[^]*it\.$/,
  );
  for (const start of ["Hints", "## Notes", "```"]) {
    const other = page.replace("Page 2 of 3", `Text\n${start}`);
    assertEquals((await verdictOn(other, lines)).reservations, []);
  }
  const example = page.replace(reply(2), '{"type":"ok"}');
  assertEquals((await verdictOn(example, lines)).reservations, []);
});

Deno.test("samples: a button or an unseen character in a sample of text blames the page", async () => {
  const gradeOf = async (...expected: string[]) =>
    (await verdictOn(sample(["a"], expected), ["A B"])).grade;
  assertEquals(await gradeOf("A B", "Copy"), "refused");
  assertEquals(await gradeOf("A\u00a0B"), "refused");
  assertEquals(await gradeOf("“A B”"), "invalid");
});

const ERROR = "KeyError (a.py:7)";
const CRASH = { exit: { code: 1, signal: null }, error: ERROR, log: ["Trace"] };

Deno.test("samples: a crash while a reply is missing fails, and the first line names it", async () => {
  const crashes: [Partial<Output>, string][] = [
    [CRASH, `the program crashed: it exited with code 1: ${ERROR}`],
    [
      { exit: { code: null, signal: "SIGSEGV" } },
      "the program crashed: it got SIGSEGV",
    ],
    [{ error: ERROR }, `a thread or task of the program crashed: ${ERROR}`],
  ];
  for (const page of [PARTIAL, COMPLETE]) {
    for (const [output, words] of crashes) {
      const { grade, text, json } = await verdictOn(page, [reply(1)], {
        output,
      });
      const [summary, row] = text.split("\n");
      assertEquals(
        summary,
        `Invalid: 1 of 1 sample failed. In sample 1, ${words}.`,
      );
      assertEquals([grade, row], ["invalid", "  1  failed"]);
      assertEquals(
        [json.samples[0].passed, json.samples[0].runs, json.hints],
        [false, 1, []],
      );
    }
  }
  match(
    (await verdictOn(PARTIAL, [reply(1)], { output: CRASH })).text,
    /\nSample 1: the request "delays" in line 2 got no reply\.\n.*stderr:\n +Trace$/,
  );
});

Deno.test("samples: a crash after the last reply is only a hint", async () => {
  const lines = [reply(1), reply(2)];
  const { text } = await verdictOn(PARTIAL, lines, { output: CRASH });
  match(text, /^Valid: 1 sample passed, with 1 hint[^]*exited with code 1/);
});

Deno.test("samples: a crash in a later run fails", async () => {
  let runs = 0;
  const program = () => ++runs === 3 ? [reply(1)] : [reply(1), reply(2)];
  const { text } = await verdictOn(PARTIAL, program, { output: CRASH });
  match(text, /^Invalid[^]*got no reply, but only in run 3\./);
});

Deno.test("samples: only a damaged input excuses a crash", async () => {
  const gradeOf = async (page: string) =>
    (await verdictOn(page, [reply(1)], { output: CRASH })).grade;
  assertEquals(
    await gradeOf(sample([...REQUESTS, "oops"], [reply(1)])),
    "refused",
  );
  const cutOff = sample(REQUESTS, [reply(1), "", "Page 2 of 3", reply(2)]);
  assertEquals(await gradeOf(cutOff), "invalid");
  const quoted = sample([request("“a”", 1), request("b", 2)], [reply(1)]);
  assertEquals(await gradeOf(quoted), "invalid");
});

Deno.test("samples: --strict fails a pass only for a hint about a mistake", async () => {
  const strictly = (lines: string[], output: Partial<Output> = {}) =>
    verdictOn(PARTIAL, lines, { isStrict: true, output });
  for (const further of [[], [reply(2, { type: "error", code: 10 })]]) {
    const { grade, text, json } = await strictly([reply(1), ...further]);
    assertEquals(
      [grade, json.verdict, json.passed],
      ["invalid", "valid", false],
    );
    match(
      text,
      /^Invalid: 1 sample passed, but --strict allows no such hints\.[^]*Hint: /,
    );
  }
  assertEquals((await strictly([reply(1), reply(2)], CRASH)).grade, "valid");
});

Deno.test('samples: a pass says if it needed ".*"', async () => {
  const page = sample(REQUESTS, [reply(1), reply(2, { id: "a-.*" }, ".*")]);
  const { text } = await verdictOn(page, [reply(1), reply(2, { id: "a-7" })]);
  match(text, /^Valid: 1 sample passed\.\n[^]*\nIn 1 sample, Gyre let "\.\*"/);
  const wrong = await verdictOn(page, [reply(1), reply(2, { id: "b-7" })]);
  match(wrong.text, /^Invalid/);
  doesNotMatch(wrong.text, /Gyre let/);
});

Deno.test("samples: a slow program runs less often", async () => {
  const { json } = await verdictOn(PARTIAL, [reply(1)], {
    output: { ms: 400 },
  });
  assertEquals(json.samples[0].runs, 3);
});

Deno.test("samples: a pass has a row for each sample, and says what it has not checked", async () => {
  const page = `${"n".repeat(61)}\n${COMPLETE}`;
  const lines = [reply(1), reply(2)];
  const textWith = (races: string) =>
    [
      "Valid: 1 sample passed.",
      `  1  passed  ${"n".repeat(60)}`,
      `Not checked: any other input${races}. Only these samples ran, and the exercise may have more tests.`,
    ].join("\n");
  assertEquals((await verdictOn(page, lines)).text, textWith(""));
  assertEquals(
    (await verdictOn(page, lines, { test: IN_VIRTUAL_TIME })).text,
    textWith("; races that change the order of lines (they need real time)"),
  );
});

Deno.test("samples: only a run in virtual time has a seed and a date to repeat it", async () => {
  const factsOf = async (test: object) => {
    const { json: { samples: _, ...json }, repeat } = await verdictOn(
      COMPLETE,
      [],
      { test },
    );
    return { json, repeat };
  };
  const json = {
    kind: "samples",
    program: "node",
    verdict: "invalid",
    passed: false,
    skipped: [],
    hints: [],
  };
  const { seed, date } = IN_VIRTUAL_TIME;
  assertEquals(await factsOf({ seed, date }), { json, repeat: undefined });
  assertEquals<unknown>(await factsOf(IN_VIRTUAL_TIME), {
    json: { ...json, seed, date },
    repeat: `add --seed ${seed}`,
  });
});

Deno.test("samples: JSON has each sample's name, outcome and output", async () => {
  const page = `first\n${PARTIAL}\nsecond\n${COMPLETE}`;
  const { json } = await verdictOn(page, [reply(1)], {
    output: { log: ["a"] },
  });
  const output = { stdout: [reply(1)], stderr: ["a"] };
  const expected = [
    { name: "first", passed: true, outcome: "passed", ...output },
    { name: "second", passed: false, outcome: "failed", ...output },
  ];
  for (const [index, facts] of expected.entries()) {
    const { name, passed, outcome, stdout, stderr } = json.samples[index];
    assertEquals({ name, passed, outcome, stdout, stderr }, facts);
  }
  const { json: pass } = await verdictOn(COMPLETE, [reply(1), reply(2)]);
  assertEquals([pass.verdict, pass.passed], ["valid", true]);
});

Deno.test("samples: an unclear sample's verdict says what is odd about its line", async () => {
  const verdictWith = async (...expected: string[]) =>
    (await verdictOn(sample(["a"], expected), [])).text.split("\n")[0];
  assertEquals([
    await verdictWith("A", "Copy"),
    await verdictWith("```", message("n1", "c1", {}), "", "1", "```"),
  ], [
    "Unclear sample: task:5 looks like the label of a button.",
    "Unclear sample: task:6 is empty, but the other lines are messages.",
  ]);
});

Deno.test("samples: a reply to null is no sign of an incomplete copy", async () => {
  const unasked = message("n1", "c1", { type: "ok", in_reply_to: null });
  const { grade } = await verdictOn(sample(REQUESTS, [unasked]), []);
  assertEquals(grade, "invalid");
});

Deno.test("samples: each kind of hint is given once, for the first sample that needs it", async () => {
  const hintsOn = async (page: string, lines: string[]) =>
    (await verdictOn(page + page, lines)).json.hints;
  const subject = 'the request "delays" in line 2 of sample 1';
  const unlisted = "The sample doesn't list that reply, but the exercise may";
  assertEquals(await hintsOn(PARTIAL, [reply(1)]), [
    `${subject} got no reply. ${unlisted} still want it`,
  ]);
  const error = reply(2, { type: "error", code: 10 });
  assertEquals(await hintsOn(PARTIAL, [reply(1), error]), [
    `${subject} got error 10. ${unlisted} want another one`,
  ]);
});

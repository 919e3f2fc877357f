/** The samples on a page, and the comparison of their lines. */
import { deepEqual, equal, ok, throws } from "node:assert/strict";
import { linesIn } from "../../../lib/commands/test/samples/lines.ts";
import { samplesOnPage } from "../../../lib/commands/test/samples/page.ts";
import { firstDifference } from "../../../lib/tools/runner/samples/difference.ts";
import { markedLines } from "../../../lib/tools/runner/samples/marked_lines.ts";

const read = (text: string) => samplesOnPage(linesIn(text, "task"));
const fenced = (text: string) => `\n\`\`\`json\n${text}\n\`\`\`\n`;

const LAYOUTS: Record<
  string,
  (name: string, input: string, output: string) => string
> = {
  "pasted text": (name, input, output) =>
    `${name}Timeout: 700ms\nInput\n${input}\nExpected Output\n${output}`,
  "a timeout on its own line": (name, input, output) =>
    `${name}\nTimeout: 700ms\nInput:\n\n${input}\n\nOutput:\n${output}`,
  "Markdown": (name, input, output) =>
    `### 1. ${name}\nProse.\n**Timeout:** 700 ms\n**Input:**${
      fenced(input)
    }#### Expected output\n${fenced(output)}`,
  "fences without labels": (name, input, output) =>
    `${name}Timeout: 700ms\n${fenced(input)}${fenced(output)}`,
};
const SAMPLES = [
  {
    name: "Messages",
    input: ['{"a":"*"}', "{}"],
    expected: ['{"b":"Timeout: 1ms"}'],
  },
  {
    name: "Text",
    input: ["{ broken"],
    expected: ["PARSED: a|b", "  indented"],
  },
  { name: "Silence", input: ["{}"], expected: [] },
];

for (const [name, layout] of Object.entries(LAYOUTS)) {
  Deno.test(`samples: a page with ${name} reads back in any order`, () => {
    for (const first of SAMPLES.keys()) {
      const samples = [...SAMPLES.slice(first), ...SAMPLES.slice(0, first)];
      const body = samples.map(({ name, input, expected }) =>
        layout(name, input.join("\n"), expected.join("\n"))
      );
      const page = [
        `Input${fenced("an example")}Sample Test Cases`,
        ...body,
        `Hints${fenced("Input")}`,
      ];
      deepEqual(
        read(page.join("\n")),
        samples.map((one) => ({ ...one, timeoutMs: 700, doubts: [] })),
      );
    }
  });
}

Deno.test("samples: a message that a page spreads over several lines is one line", () =>
  deepEqual(read('Input\n{\n  "a": [\n    1\n  ]\n}\nExpected\n1')[0]!.input, [
    '{"a": [1]}',
  ]));

Deno.test("samples: an incomplete sample is an error with its line, and is not skipped", () => {
  throws(() => read("Input\n1\nInput\n2\nOutput\n2"), /task:1: .*no "Expected/);
  throws(() => read("Input\n1\nOutput\n1\nInput\n2"), /task:5: .*no "Expected/);
  throws(() => read("Inptu\n1\nOutput\n1"), /task:3: .*no "Input"/);
  throws(() => read("Input: 1\nExpected Output: 1"), /task:2: .*their own/);
  throws(() => read("Timeout: 99999999999ms"), /task:1: .*at most/);
});

Deno.test("samples: lines are compared as JSON values if both are JSON", () => {
  const differs = (one: string, other: string) =>
    firstDifference([one], [other]) !== undefined;
  equal(differs('{"a": 1.0, "b": "é"}', '{"b":"\\u00e9","a":1}'), false);
  equal(differs("a b", "a b "), false);
  for (
    const [one, other] of [
      ["a b", "a  b"],
      ['"1"', "1"],
      ["[1,2]", "[2,1]"],
      ['{"a":null}', "{}"],
      ["{}", "{} x"],
      ["9007199254740993", "9007199254740992"],
    ]
  ) ok(differs(one!, other!), one);
});

Deno.test("samples: the marks enclose the difference, even if it is invisible or far into a line", () => {
  const marked = (expected: string, found: string) =>
    markedLines({ line: 1, expected, found });
  deepEqual(marked("a 105 b", "a 115 b"), [
    "expected  a «105» b",
    "found     a «115» b",
  ]);
  equal(marked("{}", "\ufeff\x1b{}")[1], "found     «\\ufeff\\u001b»{}");
  const long = "x ".repeat(1e4);
  const [, found = ""] = marked(`${long}1 ${long}`, `${long}2 ${long}`);
  ok(found.includes("«2»") && found.length < 400);
});

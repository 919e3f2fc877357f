/** A page that was damaged by copying is read correctly, or gets the blame. */
import { assert, assertEquals, assertThrows } from "@std/assert";
import { MAX_BROKEN_LINES } from "../../../../lib/commands/test/samples/broken_lines.ts";
import { linesIn } from "../../../../lib/commands/test/samples/lines.ts";
import { samplesOnPage } from "../../../../lib/commands/test/samples/page.ts";
import { compare } from "../../../../lib/tools/runner/samples/compare.ts";
import { UsageError } from "../../../../lib/util/command_line.ts";
import { SAMPLES } from "../../../support/samples.ts";
import { byForm } from "../../../support/form.ts";

const read = (page: string) => samplesOnPage(linesIn(page, "task"));
const parsed = (lines: readonly string[]) =>
  lines.map((line) => JSON.parse(line));
const linesOf = (text: string) => text.trim().split("\n");
const spaced = (text: string) => text.replace(/[:,]/g, "$& ");

const PASTED = `Sample Test Cases\n${
  SAMPLES.map(({ name, input, expected }) =>
    `${name}Timeout: 5000ms\nInput\n${input}Expected Output\n${
      spaced(expected)
    }`
  ).join("")
}Hints\nLook at the clock`;
const MARKDOWN = PASTED.replace(/(^\{.*\n)+/gm, "\n```json\n$&```\n\n");

type Copy = (page: string) => string;
const inMessages = (change: Copy): Copy => (page) =>
  page.replace(/^\{.*/gm, change);

const READABLE: Record<string, Copy> = {
  "curly quotes": (page) => page.replace(/"(.*?)"/g, "“$1”"),
  "non-breaking spaces": (page) => page.replaceAll(" ", "\u00a0"),
  "zero-width spaces after commas": (page) => page.replaceAll(",", ",\u200b"),
  "zero-width spaces around lines": (page) => page.replace(/^|$/gm, "\u200b"),
  "lines wrapped between values": inMessages((line) =>
    line.replace(/,/g, ",\n")
  ),
  "indented JSON": inMessages((line) =>
    JSON.stringify(JSON.parse(line), null, 2)
  ),
  "joined messages": (page) => page.replaceAll("}\n{", "}{"),
  "messages joined by spaces": (page) => page.replaceAll("}\n{", "} {"),
  "a button below each label": (page) =>
    page.replace(/(In|Out)put$/gm, "$&\nCopy"),
  "a button after each block": (page) =>
    page.replace(/\}\n(?!\{)/g, "$&Copied!\n"),
  "a button in each label": (page) => page.replace(/(In|Out)put$/gm, "$&Copy"),
  "a button in a message's line": (page) =>
    page.replace(/(?<!\})\n\{/g, "\nCopy{"),
  "a quoted email": (page) => page.replace(/^/gm, ">> "),
  "indented lines": (page) => page.replace(/^/gm, "    "),
};
const ONLY_PASTED: Record<string, Copy> = {
  "empty lines": (page) => page.replaceAll("\n", "\n\n"),
  "labels joined to messages": (page) =>
    page.replace(/(?<=\})\n|\n(?=\{)/g, ""),
  "all samples on one line": (page) => page.replace(/(?<!Cases|Hints)\n/g, " "),
};

function assertIntact(page: string, message: string) {
  assertEquals(
    read(page).map(({ input, expected, doubts }) => (
      { input: parsed(input), expected: parsed(expected), doubts }
    )),
    SAMPLES.map(({ input, expected }) => ({
      input: parsed(linesOf(input)),
      expected: parsed(linesOf(expected)),
      doubts: [],
    })),
    message,
  );
}

Deno.test("samples: a copy that can mean only one thing is read", () => {
  for (const [name, copy] of Object.entries(READABLE)) {
    assertIntact(copy(PASTED), name);
    assertIntact(copy(MARKDOWN), `${name}, in Markdown`);
  }
  for (const [name, copy] of Object.entries(ONLY_PASTED)) {
    assertIntact(copy(PASTED), name);
  }
});

/** Fails if a correct program would be blamed, or if a sample has lost a line. */
function assertBlamesPage(page: string, message: string) {
  let samples;
  try {
    samples = read(page);
  } catch (error) {
    assert(error instanceof UsageError && /^task:\d+: /.test(error.message));
    return;
  }
  assertEquals(samples.length, SAMPLES.length, message);
  for (const [index, sample] of samples.entries()) {
    if (sample.doubts.some(({ blamesFile }) => blamesFile)) continue;
    const { input, expected } = SAMPLES[index]!;
    const { difference, uncompared } = compare(sample, linesOf(expected));
    assertEquals([difference, uncompared], [undefined, []], message);
    assertEquals(parsed(sample.input), parsed(linesOf(input)), message);
  }
}

Deno.test("samples: no width of a window makes a correct program fail", () => {
  for (let width = 20; width < 130; width += byForm(5, 1)) {
    const atSpaces = new RegExp(`(?=.{${width + 1}})(.{1,${width}}) `, "g");
    const anywhere = new RegExp(`.{${width}}(?=.)`, "g");
    for (const page of [PASTED, MARKDOWN]) {
      assertBlamesPage(page.replace(atSpaces, "$1\n"), `spaces, ${width}`);
      assertBlamesPage(page.replace(anywhere, "$&\n"), `anywhere, ${width}`);
    }
  }
});

Deno.test("samples: no other damage makes a correct program fail", () => {
  const copies: Record<string, Copy> = {
    "line numbers": inMessages((line) => `12 ${line}`),
    "inline code": inMessages((line) => `\`${line}\``),
    "entities": (page) => page.replaceAll('"', "&quot;"),
    "escapes of Markdown": (page) => page.replaceAll("_", "\\_"),
    "cut lines": inMessages((line) => `${line.slice(0, 60)}…`),
    "other quotes": (page) => page.replace(/"(.*?)"/g, "‘$1’"),
    "an unknown button": (page) => page.replace(/\n\{/g, "\nKopieren$&"),
    "a word after a message": inMessages((line) => `${line} Run`),
    "zero-width spaces everywhere": (page) => page.replace(/[,_]/g, "$&\u200b"),
  };
  for (const [name, copy] of Object.entries(copies)) {
    assertBlamesPage(copy(PASTED), name);
    assertBlamesPage(copy(MARKDOWN), `${name}, in Markdown`);
  }
});

Deno.test("samples: a refusal names the line and the character", () => {
  const refuses = (input: string, message: string) =>
    assertThrows(() => read(`Input\n${input}\nOutput\n1`), UsageError, message);
  refuses('{"type":\n"a\nb"}', "task:3: a line break splits a string");
  refuses('{"type":"a","n":1\n2}', "task:3: a line break splits");
  refuses(
    "{‘type’: 1}",
    "task:2: this line is not JSON, and has a curly quote (U+2018)",
  );
  refuses("{\ufffdtype", "is not UTF-8. Save the file as UTF-8");
  refuses("{“type”: “say “hi””}", "task:2: this line is not JSON");
});

Deno.test("samples: strings, text and bad input stay as they are", () => {
  const input = [
    '{"type":"a “b”\u00a0\u200b"}',
    '{"dest":"n1","body":',
    '{"type":"c"}',
    '{"type":"d',
    '{"type":"e"} x',
    '{"type":',
    '"f",',
    '"g": 1} x',
    '{"a":1}{"b":2}',
    "> “text”",
  ];
  const [sample] = read(`Input\n${input.join("\n")}\nOutput\nPARSED\nCopy`);
  assertEquals(sample?.input, input);
  assertEquals(sample?.expected, ["PARSED", "Copy"]);
});

Deno.test("samples: a damaged message doesn't end its block, and is no title", () => {
  const page = [
    "Test Cases",
    "Input",
    "{“type”: “a”}",
    "",
    "{“type”: “b”}",
    "Output",
    "{“type”: “c”}",
    "Timeout: 1ms",
  ];
  const [sample] = read(page.join("\n"));
  assertEquals([sample?.input.length, sample?.expected.length], [2, 1]);
});

Deno.test("samples: marks in the middle of a line are text", () => {
  const page =
    "Output\nTest Cases\n> Input\n> a\n> Output\na # b > c\nmore test cases";
  assertEquals(read(page)[0]?.expected, ["a # b > c", "more test cases"]);
  assertEquals(read("Input\nCopy{\nOutput")[0]?.input, ["Copy{"]);
});

Deno.test("samples: an example in the prose is no sample", () =>
  assertEquals(read('Input: {"type":"a"}\nOutput: {"type":"b"}'), []));

Deno.test("samples: reading stops after a few broken lines of any kind, and names the first", () => {
  const pages: Record<string, (count: number) => string> = {
    "task:2 is not JSON": (count) => `Input\n${"{x}\n".repeat(count)}Output`,
    "task:3 is not JSON": (count) =>
      `Input\nOutput\n${'{"type":}\n'.repeat(count)}`,
    "task:4 is not JSON": (count) => "Input\n1\nOutput\n{x}\n".repeat(count),
    "task:3 is text": (count) =>
      `Input\n{"type":"a"}\n${"x\n".repeat(count)}Output`,
  };
  for (const [first, pageWith] of Object.entries(pages)) {
    assert(read(pageWith(MAX_BROKEN_LINES)).length > 0);
    assertThrows(() => read(pageWith(MAX_BROKEN_LINES + 1)), UsageError, first);
  }
});

Deno.test("samples: code around the samples has no broken lines", () => {
  const code = "{\n".repeat(2 * MAX_BROKEN_LINES);
  assertEquals(read(`${code}Input\n1\nOutput\n1`).length, 1);
});

Deno.test("samples: JSON is too deep even if it is spread over lines", () => {
  const page = `Input\n${'{"a":\n'.repeat(1001)}Output`;
  assertThrows(() => read(page), UsageError, "task:2: Gyre can't compare");
});

/** The labels, titles and buttons of a page with samples. */
import { assertEquals } from "@std/assert";
import {
  FIRST_HEADING,
  INLINE_OUTPUT,
  INPUT,
  NEXT_HEADING,
  OUTPUT,
  splitAtLabels,
  TIMEOUT,
  titleIn,
  withoutMarkup,
} from "../../../../lib/commands/test/samples/labels.ts";
import {
  isButton,
  isFence,
  linesIn,
} from "../../../../lib/commands/test/samples/lines.ts";
import { samplesOnPage } from "../../../../lib/commands/test/samples/page.ts";
import { SAMPLE_TIMEOUT_MS } from "../../../../lib/testing/maelstrom/built_in.ts";
import { TOO_DEEP_DESCRIPTION } from "../../../../lib/testing/util/json_depth.ts";
import { checkTable } from "../../../support/commands/check_table.ts";
import { refusal } from "../../helpers.ts";

const matches = (pattern: RegExp) => (text: string) => pattern.test(text);

Deno.test("samples: a label, a button or a fence is a whole line", () => {
  const cases: [(text: string) => boolean, yes: string, no: string][] = [
    [
      matches(INPUT),
      "input|Sample Input 12 (stdin) Copy|InputCopy",
      "No input|Input x|Inputs",
    ],
    [
      matches(OUTPUT),
      "Expected|output|Sample Output 12 (stdout) Copy|Expected OutputCopy",
      "No output|Output x|Sample",
    ],
    [
      matches(INLINE_OUTPUT),
      "Expected Output:a|expected output:  a",
      "Expected Output: |The expected output: a",
    ],
    [
      matches(FIRST_HEADING),
      "2. Sample Test Cases|Test Cases|test cases|Sample test cases",
      "Sample Test Cases follow|More test cases|Test cases follow",
    ],
    [
      matches(NEXT_HEADING),
      "Hints|Hint 1|Hint 1▾|Resources|OVERVIEW",
      "No Hints|Hint 12",
    ],
    [
      matches(TIMEOUT),
      "Timeout:10ms|a (Timeout: 10 ms)",
      "Timeout: 10ms or so|Timeout: ms",
    ],
    [
      isButton,
      "copy|JSON Copy code|textCopy to clipboard|Copied|Copied!|CopyEdit|Copy Edit",
      "a copy|copy that|json",
    ],
    [isFence, "```|~~~| ```json", "a```|```a`|``"],
  ];
  for (const [isOne, yes, no] of cases) {
    assertEquals(`${yes}|${no}`.split("|").filter(isOne), yes.split("|"));
  }
});

Deno.test("samples: a title loses its markup, its number and its timeout", () =>
  checkTable((text) => titleIn(withoutMarkup(text)), {
    "### ** a: b: **": "a: b",
    "12. Step 3. b (Timeout: 5ms)": "Step 3. b",
    "#1 a # b": "#1 a # b",
    "Step 3. b": "Step 3. b",
    "---": "",
    "- a -": "- a -",
  }));

Deno.test("samples: a line is split only where whole labels are joined to whole messages", () =>
  checkTable(
    (text) =>
      splitAtLabels({ text, path: "", number: 1 }).map((line) => line.text),
    {
      "Input{}Output{}": ["Input", "{}", "Output", "{}"],
      "Timeout: 5 ms  Input {}": ["Timeout: 5 ms", "Input ", "{}"],
      "Timeout: 5msInput": ["Timeout: 5ms", "Input"],
      "Input:{}": ["Input:{}"],
      "Input{}text": ["Input{}text"],
      "Input{": ["Input{"],
      "{} {}": ["{} {}"],
    },
  ));

const read = (page: string) =>
  samplesOnPage(linesIn(page.replaceAll("|", "\n"), "task"));

Deno.test("samples: a heading or a timeout replaces a title, and both end with their sample", () => {
  const sample = "Input|1|Output|2||";
  const page =
    `first|second|${sample}a|# b|c|${sample}a|b Timeout: 600000ms|c|${sample}a|Timeout: 7ms|${sample}${sample}`;
  assertEquals(read(page).map(({ name, timeoutMs }) => [name, timeoutMs]), [
    ["first", SAMPLE_TIMEOUT_MS],
    ["b", SAMPLE_TIMEOUT_MS],
    ["b", 600_000],
    ["a", 7],
    ["", SAMPLE_TIMEOUT_MS],
  ]);
});

Deno.test("samples: without labels, fenced blocks are pairs only between the headings", () =>
  checkTable(
    (page) =>
      read(page.replace(/\d/g, "```|$&|```"))
        .map(({ input, expected }) => `${input}→${expected}`).join(),
    {
      "0|Test Cases|1|2|3|4|Hints|5|Input|6|Output|7": "1→2,3→4",
      "Test Cases|1|Input|2|3|Output|4|Hints|Input|5|Output|6": "2→4,5→6",
      "1|2": "",
    },
  ));

Deno.test("samples: a fence keeps empty lines, and only a whole value over several lines is joined", () =>
  checkTable((block) => read(`Input|1|Output|${block}`)[0]?.expected, {
    "||```|a||b||```|c": ["a", "", "b"],
    "```|Input|# a": ["Input", "# a"],
    "a|||1": ["a", "1"],
    "a|# b|c": ["a"],
    "a|b|Timeout: 1ms": ["a"],
    "a|b|c Timeout: 1ms": ["a", "b"],
    ' {|  "a": 1|}': ['{"a": 1}'],
    "[|1|]": ["[", "1", "]"],
    "{|a": ["{", "a"],
    "a\rb\r\nc": ["a", "b", "c"],
  }));

Deno.test("samples: a page that can't be read is refused with its line", () => {
  const unclosed =
    'this input has no "Expected Output" after it, or a code fence is not closed';
  const deep = "[".repeat(5000) + "]".repeat(5000);
  return checkTable((page) => refusal(() => read(page.replace("DEEP", deep))), {
    "a|Timeout: 600001ms":
      "task:2: a timeout may be at most 600000 ms, got 600001",
    "Expected Output: 1":
      'task:1: put "Input" and "Expected Output" on lines of their own',
    "Output|1": 'task:1: this output has no "Input" before it',
    "Input|1": `task:1: ${unclosed}`,
    "Input|1|Input|2|Output|3": `task:1: ${unclosed}`,
    "Input|1|Output|DEEP": `task:4: Gyre can't compare ${TOO_DEEP_DESCRIPTION}`,
    "Input|{‘a’}|Output|1":
      "task:2: this line is not JSON, and has a curly quote (U+2018). Copy the sample again, or retype the line",
  });
});

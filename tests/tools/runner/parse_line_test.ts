import { assertEquals } from "@std/assert";
import { parseLine } from "../../../lib/tools/runner/parse_line.ts";

const ADDRESSES = '"src":"n0","dest":"c1"';

function problemIn(line: string) {
  const parsed = parseLine(line);
  return "problem" in parsed ? parsed.problem : undefined;
}

Deno.test("a line may have an integer id, an empty body, and text after its message", () => {
  const message = { src: "n0", dest: "c1", body: {} };
  for (const body of ["", ',"body":null', ',"body":""', ',"body":[]']) {
    assertEquals<unknown>(parseLine(`{${ADDRESSES}${body}}`), {
      message,
      rest: "",
    });
  }
  assertEquals<unknown>(parseLine(`{${ADDRESSES}} done `), {
    message,
    rest: "done",
  });
  assertEquals(problemIn(`{"id":3,${ADDRESSES}}`), undefined);
  assertEquals(
    problemIn(`{"id":12345678901234567890,${ADDRESSES}}`),
    undefined,
  );
});

Deno.test("each wrong field of an envelope is named", () => {
  assertEquals(problemIn('{"dest":"c1"}'), "a message without 'src'");
  assertEquals(
    problemIn('{"src":"n0","dest":1}'),
    "a message whose 'dest' is not a string",
  );
  assertEquals(
    problemIn(`{${ADDRESSES},"type":"a"}`),
    "a message with the field 'type' beside 'src', 'dest' and 'body'",
  );
  assertEquals(
    problemIn(`{${ADDRESSES},"id":1.0}`),
    "a message whose 'id' is not an integer: leave it out",
  );
  for (const body of ["0", "false", '"a"', "[1]", "1.0"]) {
    assertEquals(
      problemIn(`{${ADDRESSES},"body":${body}}`),
      "a message whose 'body' is not an object",
    );
  }
});

Deno.test("each common mistake with JSON gets its own description", () => {
  const lines = {
    "an empty line": [" "],
    "a line that starts with a byte order mark": ["\ufeff{}"],
    "an object that is encoded as JSON twice": ['"{}"'],
    "a line that is no message": ['"text"', "null", "1.0", "[]"],
    "an object whose keys lack the double quotes of JSON": [
      "{'src': 'n0'}",
      " { body: 1 }",
    ],
    "text to stdout": [
      "got {src: 1}",
      'got {"a"',
      "{a}",
      `x${"[".repeat(1001)}`,
    ],
    "an incomplete JSON object": ["{", ' { "a": [ ', '{"a":1,'],
    "invalid JSON": ['{"a":1,}'],
    "JSON that is nested more than 1000 levels deep": [` ${"[".repeat(1001)}`],
  };
  for (const [problem, examples] of Object.entries(lines)) {
    for (const line of examples) {
      assertEquals(problemIn(line)?.split(":")[0], problem, line);
    }
  }
});

/** The lines of a replay that count as the wrong line of the run. */
import { assertEquals } from "@std/assert";
import { WrongLine } from "../../../lib/tools/debugging/wrong_line.ts";
import { MAX_SHOWN } from "../../../lib/tools/runner/network.ts";

const line = (fields: string, dest = "n5", src = "n0") =>
  `{"src":"${src}","dest":"${dest}","body":{${fields}}}`;

Deno.test("a wrong line recurs with other ids, but not once it is corrected", () => {
  const long = `"text":"${"x".repeat(MAX_SHOWN)}"`;
  const cases: [stored: string, same: string, other: string][] = [
    [line('"msg_id":1'), line('"msg_id":22'), line('"msg_id":1', "n4")],
    [
      line('"msg_id":"a","v":[1,2]'),
      line('"v":[2,1],"msg_id":"b"'),
      line('"v":[1]'),
    ],
    [
      line('"msg_id":1', "n1", ""),
      line('"msg_id":2', "n1", ""),
      line('"msg_id":1', "n1"),
    ],
    [
      line('"in_reply_to":1.0'),
      line('"in_reply_to":1.0,"msg_id":2'),
      line('"in_reply_to":1'),
    ],
    [line("") + line('"msg_id":1'), line("") + line('"msg_id":2'), line("")],
    [
      line(`"msg_id":1,${long}`),
      line(`"msg_id":22,${long}`),
      line(`"msg_id":1,${long}`, "n4"),
    ],
    ["{'msg_id': 'a'}", "{'msg_id': 'b'}", "{}"],
    [
      "sent 0b9e7c1a-52fd-4e0c-9a77-d3c1f08b6e24",
      "sent f47ac10b-58cc-4372-a567-0e02b2c3d479",
      "sent",
    ],
    ["{", "{", line("")],
    ["", "", "hello"],
  ];
  for (const [stored, same, other] of cases) {
    const rejected = stored.slice(0, MAX_SHOWN);
    const wrong = new WrongLine(rejected, { outputs: [], rejected });
    assertEquals(
      [wrong.consume(other), wrong.consume(same)],
      [false, true],
      stored,
    );
  }
});

Deno.test("only the second init_ok is wrong", () => {
  const rejected = line('"type":"init_ok","in_reply_to":1', "c0");
  const wrong = new WrongLine(rejected, {
    outputs: [JSON.parse(rejected)],
    rejected,
  });
  assertEquals(
    [wrong.consume(rejected), wrong.consume(rejected)],
    [false, true],
  );
});

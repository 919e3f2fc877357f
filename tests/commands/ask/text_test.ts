/** The request and the reply of `gyre ask`, as text. */
import { assertEquals, assertThrows } from "@std/assert";
import { readRequest, showReply } from "../../../lib/commands/ask/text.ts";
import type { Body } from "../../../lib/core/rpc/message.ts";
import { UsageError } from "../../../lib/util/command_line.ts";
import { parseVerbatim, stringifyExact } from "../../../lib/util/exact_json.ts";

Deno.test("ask: a field is JSON or else text, and needs a name of its own", () => {
  assertEquals(readRequest("write", ["k=a=b", "value=[1]"]), {
    type: "write",
    k: "a=b",
    value: [1],
  });
  for (const field of ["key", "=1"]) {
    assertThrows(() => readRequest("read", [field]), UsageError, "NAME=VALUE");
  }
  assertThrows(
    () => readRequest("read", ["type=x"]),
    UsageError,
    "given twice",
  );
});

Deno.test("ask: a reply is shown without its ids", () => {
  assertEquals(
    showReply({
      type: "ok",
      msg_id: 1,
      in_reply_to: 2,
      value: null,
      text: "a",
    }),
    'ok text="a" value=null',
  );
  assertEquals(
    showReply({ type: "error", code: 20, text: "no" }),
    "error 20: no",
  );
  assertEquals(showReply({ type: "error", text: "closed" }), "error: closed");
});

Deno.test("ask: numbers keep their digits, in the request and in the reply", () => {
  const numbers =
    "9007199254740993 1541815603606036480 1E400 1.0 -0 12345678.1234567891";
  for (const number of numbers.split(" ")) {
    const value = `[${number},{"a":"${number}"}]`;
    const request = readRequest("write", [`key=${number}`, `value=${value}`]);
    const json = `{"type":"write","key":${number},"value":${value}}`;
    assertEquals(stringifyExact(request), json);
    assertEquals(
      showReply(parseVerbatim(json) as Body),
      `write key=${number} value=${value}`,
    );
  }
});

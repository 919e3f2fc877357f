/** Control characters and secrets reach neither a terminal nor a report. */
import { assertEquals, assertThrows } from "@std/assert";
import {
  coloured,
  guardConsole,
} from "../../../lib/tools/report/terminal/safe_console.ts";
import { sanitizeForTerminal } from "../../../lib/tools/util/sanitize_for_terminal.ts";
import { test } from "../../support/permissions.ts";
import { testCommand } from "../../support/test_command.ts";

Deno.test("the console keeps Gyre's colours, but not a node's", () => {
  const original = { ...console };
  const lines: string[] = [];
  console.log = (line) => lines.push(line);
  guardConsole();
  console.log(
    `${
      coloured("no\x1b[0m\r", 31)
    }\r\n\t\x1b[32myes, really\x1b[0m\x1b[2K\x9b\u202e`,
  );
  Object.assign(console, original);
  assertEquals(lines, [
    "\x1b[31mno\\u000d\x1b[0m\n\tyes, really\\u001b[2K\\u009b\\u202e",
  ]);
});

Deno.test("harmless JSON has the same value", () => {
  const value = "\x1b[31m\r\n\\\x7f\x9b\u202e";
  assertEquals(JSON.parse(sanitizeForTerminal(JSON.stringify(value))), value);
});

test("a report's command doesn't run with a hidden value", () => {
  assertThrows(
    () => testCommand(["1", "--env", "KEY=[hidden]"]),
    Error,
    "with the value, which reports hide",
  );
});

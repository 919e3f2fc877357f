import { assertEquals } from "@std/assert";
import {
  hideInJson,
  hideInJsonLines,
} from "../../../../lib/tools/report/secrets/json.ts";
import { Hider } from "../../../../lib/testing/util/secrets.ts";

const hiderOf = (...values: string[]) =>
  new Hider(values.map((value) => ({ name: "KEY", value })));

Deno.test("secrets in JSON: the rest keeps its layout and its digits", () => {
  const json = (text: string) =>
    `{\n  "text" : ["${text}"],\n  "values": [1.0, 12345678901234567890]\n}\n`;
  assertEquals(
    hideInJson(json("s\\u0065same"), hiderOf("sesame")),
    json("[hidden]"),
  );
});

Deno.test("secrets in JSON: Gyre's field names, figures and verdicts stay, but not a node's", () => {
  const hider = hiderOf("invalid", "passed", "100000", "/home/me");
  const own = { verdict: "invalid", passed: 100000, kind: ["invalid"] };
  const hidden = hideInJson(
    JSON.stringify({
      values: [own],
      ...own,
      files: { "/home/me/a.py": 1 },
      text: "invalid",
    }),
    hider,
  );
  assertEquals(JSON.parse(hidden), {
    values: [{
      verdict: "[hidden]",
      "[hidden]": "[hidden]",
      kind: ["[hidden]"],
    }],
    ...own,
    files: { "[hidden]/a.py": 1 },
    text: "[hidden]",
  });
});

Deno.test("secrets in JSON: the fields that the manual promises to scripts never change", () => {
  const names = ["verdict", "grade", "outcome", "status", "check", "kind"];
  for (const name of names) {
    const json = JSON.stringify({ run: { [name]: "unknown" } });
    assertEquals(hideInJson(json, hiderOf("unknown")), json);
  }
});

Deno.test("secrets in JSON: a value that is JSON itself is hidden after a node has parsed it", () => {
  const value = '{"id":"bob","pin":1234}';
  assertEquals(
    hideInJson(`{"body":{"echo":${value}}}`, hiderOf(value)),
    '{"body":{"echo":{"[hidden]":"[hidden]","[hidden]":"[hidden]"}}}',
  );
});

Deno.test("secrets in JSON: a value may span the log events of one node, with other events between them", () => {
  const lines = (first: string, second: string) =>
    [
      { t: 1, e: "log", node: "n0", text: `key: ${first}` },
      { t: 1, e: "log", node: "n1", text: "started" },
      { t: 2, e: "send", body: { e: "log", text: "sent" } },
      { t: 3, e: "log", node: "n0", text: second },
    ].map((event) => JSON.stringify(event));
  assertEquals(
    hideInJsonLines(lines("ses", "ame"), hiderOf("ses\name")),
    lines("[hidden]", "[hidden]"),
  );
});

import { assert } from "@std/assert";
import { hasWrite } from "../../../../lib/testing/causes/messages/has_write.ts";

const WRITE = { key: 3, value: 4 };

Deno.test("a write is recognized in the usual forms of a log's entry, or of a state", () => {
  const forms = [
    { entries: [{ term: 1, op: { type: "write", key: 3, value: 4 } }] },
    { Key: "3", Val: "4" },
    { k: 3, from: 1, to: 4 },
    { key: 3, value: { item: 4, version: 9 } },
    { txn: [["append", 3, 4]] },
    { command: '{"key":3,"value":4}' },
    { state: { 3: [1, 4] } },
  ];
  for (const form of forms) assert(hasWrite(form, WRITE), JSON.stringify(form));
});

Deno.test("numbers that only equal a write's key and value are no write", () => {
  const forms = [
    { term: 3, index: 4 },
    { entries: [[3, 4]] },
    { entries: [{ key: 3, value: 5 }, { key: 5, value: 4 }] },
    { key: 3, value: { item: 9, version: 4 } },
    { txn: [["r", 3, 4], ["append", 3, 5], ["append", 5, 4]] },
    { state: { 5: 4 } },
    { log: { 3: { term: 4 } } },
    { command: "{broken" },
  ];
  for (const form of forms) {
    assert(!hasWrite(form, WRITE), JSON.stringify(form));
  }
});

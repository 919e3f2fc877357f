import { createMessage } from "../../support/explain/scripted_run.ts";
import { assertEquals } from "@std/assert";
import {
  at,
  describeErrorReply,
  describeLoss,
  describeRegisterOperation,
  formatPreciseSeconds,
  formatSeconds,
  formatType,
  formatValue,
  joinPhrases,
  say,
} from "../../../lib/testing/causes/phrases.ts";
import { historyOf } from "../../support/checkers/history.ts";

Deno.test("say: keeps times and messages apart, and flattens inner sentences", () => {
  const link = { text: "it", m: 3 };
  const phrases = say`${2} at ${at(1.6)}: ${[link, "!"]}`;
  assertEquals(phrases, ["", "2", " at ", { atMs: 1.6 }, ": ", link, "!", ""]);
  assertEquals(joinPhrases(phrases), "2 at 2 ms: it!");
});

Deno.test("times in seconds have two or three decimals", () => {
  assertEquals(formatSeconds(3371), "3.37 s");
  assertEquals([0, 41.6, -5, 12_345, Infinity].map(formatPreciseSeconds), [
    "0.000 s",
    "0.042 s",
    "-0.005 s",
    "12.345 s",
    "Infinity s",
  ]);
});

Deno.test("a value in a sentence is cut after 80 characters", () => {
  assertEquals(formatValue("x".repeat(90)), `"${"x".repeat(79)}…`);
});

Deno.test("a message without a type is described as such", () => {
  assertEquals(formatType(createMessage({ type: undefined })), '"(no type)"');
});

Deno.test("describeLoss: names a partition or a crash, but no other reason", () => {
  const describe = (lost: string) =>
    joinPhrases(describeLoss(createMessage({}, { lost })));
  assertEquals(["partition", "down", "loss"].map(describe), [
    "that message was lost in a partition",
    "that message was lost: its receiver was down",
    "that message was lost",
  ]);
});

Deno.test("describeErrorReply: leaves out a missing code or text", () => {
  assertEquals(describeErrorReply(createMessage()), "an error");
  assertEquals(
    describeErrorReply(createMessage({ code: 0, text: "late" })),
    "error 0 (late)",
  );
});

Deno.test("an operation on a register is named with its values", () => {
  const history = historyOf([
    { f: "read", result: 1 },
    { f: "read", status: "fail" },
    { f: "cas", value: [1, 2] },
    { f: "write", value: [1, 2] },
  ]);
  assertEquals(history.map(describeRegisterOperation), [
    "a read of 1",
    "a read",
    "the cas from 1 to 2",
    "the write of [1,2]",
  ]);
});

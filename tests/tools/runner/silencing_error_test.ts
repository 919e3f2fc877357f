import { assertEquals } from "@std/assert";
import type { TimedError } from "../../../lib/tools/runner/log_errors.ts";
import type { SentMessage } from "../../../lib/tools/runner/network.ts";
import {
  chooseError,
  listOtherErrors,
} from "../../../lib/tools/runner/silencing_error.ts";
import { historyOf, SILENT } from "../../support/runner/records.ts";

const errorAt = (atMs: number, node = "n0"): TimedError => ({
  node,
  atMs,
  text: "boom",
});
const answered = (invokedAt: number) => ({ node: "n0", invokedAt });
const ignored = (invokedAt: number) => ({ ...SILENT, node: "n0", invokedAt });

/** Whether an error of n0 at 5 s counts as the start of its silence. */
function silences(...requests: object[]): boolean {
  const activity = { history: historyOf(...requests), messages: [] };
  return chooseError([errorAt(5000)], activity)?.silences === true;
}

Deno.test("an error silences a node that ignores the request in hand, or the next one", () => {
  assertEquals(silences(answered(0), ignored(4990), answered(6000)), true);
  assertEquals(silences(answered(0), answered(4990), ignored(20_000)), true);
  assertEquals(silences(ignored(20_000), answered(0)), true);
});

Deno.test("an error doesn't silence a node that was silent before, that answers afterwards, or that is only slow", () => {
  assertEquals(silences(ignored(1000), ignored(6000)), false);
  assertEquals(silences(answered(0), answered(6000), ignored(7000)), false);
  assertEquals(silences({ ...ignored(6000), isAnsweredLate: true }), false);
  assertEquals(silences({ ...ignored(6000), node: "n1" }), false);
  assertEquals(silences(), false);
});

Deno.test("the silencing error is chosen among harmless ones, and otherwise the first", () => {
  const errors = [
    errorAt(100, "n1"),
    errorAt(200),
    errorAt(5000),
    errorAt(9000),
  ];
  const history = historyOf(answered(0), answered(3000), ignored(6000));
  assertEquals(chooseError(errors, { history, messages: [] }), {
    ...errors[2]!,
    silences: true,
  });
  assertEquals(chooseError(errors, { history: [], messages: [] }), errors[0]);
});

Deno.test("an error after which a node passes on no more values beats an earlier one", () => {
  const errors = [errorAt(50), errorAt(900)];
  const gossip = { src: "n0", dest: "n1", line: "{}", sentUs: 700_000 };
  const activity = {
    history: historyOf({ ...answered(800), f: "add", status: "ok" }),
    messages: [gossip as SentMessage],
    nodes: ["n0", "n1"],
  };
  assertEquals(chooseError(errors, activity), {
    ...errors[1]!,
    withholds: true,
  });
  const truncated = { ...activity, messageCount: 2 };
  assertEquals(chooseError(errors, truncated), errors[0]);
});

Deno.test("the other errors are the first from each other line, and at most three", () => {
  const errors = [1, 2, 2, 1, 3, 4, 5].map((line, atMs) => ({
    ...errorAt(atMs),
    text: `KeyError: ${atMs}`,
    stack: [{ file: "main.py", line }],
  }));
  const others = listOtherErrors(errors[3]!, errors);
  assertEquals(others.map(({ atMs }) => atMs), [1, 4, 5]);
});

import { assertEquals } from "@std/assert";
import {
  FORMS,
  isValidReceiveCall,
  isValidSendCall,
} from "../../../lib/core/node/call_forms.ts";
import { warnOfWallClock } from "../../../lib/core/node/wall_clock.ts";
import { MistakeLogger, setMistakeLogger } from "../../../lib/util/mistakes.ts";

/** Whether a check neither throws nor warns. */
function passes(check: (node: { now(): number }) => void, now = 0) {
  const node = { now: () => now };
  let isRight = true;
  setMistakeLogger(node, new MistakeLogger(() => isRight = false));
  try {
    check(node);
  } catch {
    return false;
  }
  return isRight;
}

Deno.test("call forms: the shortcuts accept the same calls as the general check", () => {
  const calls: unknown[][] = [
    [],
    ["a"],
    [1],
    ["a", 1],
    ["a", {}],
    [1, {}],
    ["a", 1, 1],
    ["a", {}, 1],
  ];
  for (const args of calls) {
    const [first, second] = args;
    assertEquals(
      isValidReceiveCall(args.length, first, second),
      passes((node) => FORMS.receive.check(args, node)),
    );
    assertEquals(
      isValidSendCall(args.length, first, second),
      passes((node) => FORMS.send.check(args, node)),
    );
  }
});

Deno.test("call forms: a transport needs send or sendTo", () => {
  const isTransport = (value: unknown) =>
    passes((node) => FORMS.connect.check([value], node));
  assertEquals([{ send() {} }, { sendTo() {} }, {}, 1].map(isTransport), [
    true,
    true,
    false,
    false,
  ]);
});

Deno.test("wall clock: only a date from 2001 to 2286 gets a warning, unless the clock shows dates", () => {
  const isQuiet = (deadline: number, now = 0) =>
    passes((node) => warnOfWallClock(node, deadline), now);
  assertEquals(
    [
      isQuiet(1e12 - 1, -5),
      isQuiet(1e12),
      isQuiet(1e13),
      isQuiet(2e12, 2e12 - 500),
    ],
    [true, false, true, true],
  );
});

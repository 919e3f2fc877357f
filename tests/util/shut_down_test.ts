import {
  copyIfFrozen,
  createShutdownError,
  isShutdownError,
} from "../../lib/util/shut_down.ts";
import { assertEquals } from "@std/assert";

Deno.test("isShutdownError recognizes shutdown errors, also as `cause` or in an AggregateError", () => {
  const shutDown = createShutdownError("RPC");
  const other = new Error("other");
  const because = (cause: unknown) => new Error("because", { cause });
  const all = (...errors: unknown[]) => because(new AggregateError(errors));
  for (
    const error of [
      shutDown,
      copyIfFrozen(shutDown),
      because(shutDown),
      all(shutDown, shutDown),
    ]
  ) {
    assertEquals(isShutdownError(error), true);
  }
  for (
    const error of [
      other,
      because(other),
      all(shutDown, other),
      all(),
      undefined,
    ]
  ) {
    assertEquals(isShutdownError(error), false);
  }
});

Deno.test("isShutdownError returns false for an unreadable error and one that is its own `cause`", () => {
  const { proxy, revoke } = Proxy.revocable(new Error(), {});
  revoke();
  const circle = new Error("circle");
  circle.cause = circle;
  for (const error of [proxy, circle]) {
    assertEquals(isShutdownError(error), false);
  }
});

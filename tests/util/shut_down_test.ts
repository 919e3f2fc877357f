import { isShutDown, own, shuttingDown } from "../../lib/util/shut_down.ts";
import { assertEquals } from "@std/assert";

Deno.test("isShutDown recognizes shutdown errors, also as `cause` or in an AggregateError", () => {
  const shutDown = shuttingDown("RPC");
  const other = new Error("other");
  const because = (cause: unknown) => new Error("because", { cause });
  const all = (...errors: unknown[]) => because(new AggregateError(errors));
  for (
    const error of [
      shutDown,
      own(shutDown),
      because(shutDown),
      all(shutDown, shutDown),
    ]
  ) {
    assertEquals(isShutDown(error), true);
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
    assertEquals(isShutDown(error), false);
  }
});

Deno.test("isShutDown returns false for an unreadable error and one that is its own `cause`", () => {
  const { proxy, revoke } = Proxy.revocable(new Error(), {});
  revoke();
  const circle = new Error("circle");
  circle.cause = circle;
  for (const error of [proxy, circle]) assertEquals(isShutDown(error), false);
});

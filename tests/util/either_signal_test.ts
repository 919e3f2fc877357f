import { assertEquals } from "@std/assert";
import { eitherSignal } from "../../lib/util/either_signal.ts";

Deno.test("eitherSignal: aborts with the reason of either signal, until it is released", () => {
  for (const index of [0, 1]) {
    for (const isReleased of [false, true]) {
      const controllers = [new AbortController(), new AbortController()];
      const { signal, release } = eitherSignal(
        controllers[0]!.signal,
        controllers[1]!.signal,
      );
      if (isReleased) release();
      controllers[index]!.abort("why");
      assertEquals(signal.reason, isReleased ? undefined : "why");
    }
  }
});

import { assertEquals } from "@std/assert";
import { thousands } from "../../lib/util/thousands.ts";

Deno.test("thousands: formats whole numbers as toLocaleString does", () => {
  for (const whole of [0, 999, 1000, 20_000, 123_456, 1_234_567, -1000, -100]) {
    assertEquals(thousands(whole), whole.toLocaleString("en"));
  }
});

import { assertEquals } from "@std/assert";
import { formatThousands } from "../../../lib/tools/util/format_thousands.ts";

Deno.test("thousands: formats whole numbers as toLocaleString does", () => {
  for (const whole of [0, 999, 1000, 20_000, 123_456, 1_234_567, -1000, -100]) {
    assertEquals(formatThousands(whole), whole.toLocaleString("en"));
  }
});

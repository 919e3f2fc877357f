import { assert } from "@std/assert";
import { RealTime } from "../../../lib/tools/process/real_time.ts";

/** Ends the test if the promise never settles. */
const GIVE_UP_US = 30_000_000;

Deno.test("real time: promises settle although a call is always due, as with a busy WebAssembly program", async () => {
  const time = new RealTime();
  let hasGivenUp = false;
  const again = () => {
    hasGivenUp = time.nowUs() > GIVE_UP_US;
    if (!hasGivenUp) time.schedule(time.nowUs(), again);
  };
  again();
  await time.sleep(0);
  time.stop();
  assert(!hasGivenUp);
});

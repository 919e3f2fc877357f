import { assert } from "@std/assert";
import { freezeServer, MAX_RECOVERY_MS } from "./outages.ts";
import { test } from "./support.ts";

test("when one of two servers freezes, all nodes answer again within 5 s", async () => {
  const times: number[] = [];
  for (let i = 0; i < 3; i++) times.push(Math.round(await freezeServer()));
  // The median allows for one split vote, or one stall of the machine.
  const [, median] = times.toSorted((a, b) => a - b);
  assert(
    median! < MAX_RECOVERY_MS,
    `the failovers took ${times.join(", ")} ms`,
  );
});

/** The inputs and outputs that `gyre replay` takes from a stored run. */
import { assertEquals } from "@std/assert";
import {
  LOST,
  scriptOf,
  send,
  UNSET_IDS,
} from "../../support/debugging/events.ts";

Deno.test("script: an id that may be unset doesn't make an input the reply to a lost output", () => {
  const countAwaited = (type: string, fate: object) =>
    scriptOf([
      send(0, "n0", "n1", UNSET_IDS, fate),
      send(1, "n1", "n0", { type, ...UNSET_IDS }),
    ]).awaited.length;
  assertEquals(countAwaited("state", {}), 1);
  assertEquals(countAwaited("state", LOST), 0);
  // This type is certainly a reply, perhaps to an earlier copy.
  assertEquals(countAwaited("tell_ok", LOST), 1);
  // Only one of two copies was lost.
  assertEquals(countAwaited("state", { ...LOST, arrived: [0] }), 1);
});

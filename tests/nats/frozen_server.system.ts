import { freezeServer } from "./outages.ts";
import { test } from "./support.ts";

test("when one of two servers freezes, all nodes answer again", async () => {
  await freezeServer(); // throws if one doesn't
});

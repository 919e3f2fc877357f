import { assert } from "@std/assert";
import { byForm } from "../../support/form.ts";
import { AWAY_MS, MAX_RECOVERY_MS, restartServer } from "./outages.ts";
import { test } from "./support.ts";

test("when the only server returns, all nodes answer again within 5 s", async () => {
  const ms = Math.round(await restartServer(byForm(1000, AWAY_MS)));
  assert(ms < MAX_RECOVERY_MS, `the recovery took ${ms} ms`);
});

import { restartServer } from "./outages.ts";
import { test } from "./support.ts";

test("after 30 s without the server, all nodes answer again", async () => {
  await restartServer(); // throws if one doesn't
});

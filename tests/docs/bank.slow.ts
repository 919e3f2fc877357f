/** The reference's bank works. `tests/released/docs.slow.ts` checks its types. */
import { fileURLToPath } from "node:url";
import { writeBank } from "../support/bank.ts";
import { temporaryFolder, test } from "../support/permissions.ts";
import { root } from "../support/root.ts";
import { succeed } from "../support/succeed.ts";

const CONFIG = `--config=${fileURLToPath(new URL("deno.json", root))}`;

test("the reference's bank passes its test", async () => {
  const folder = temporaryFolder();
  writeBank(folder);
  await succeed(
    [Deno.execPath(), "test", "--no-check", CONFIG, "bank_test.ts"],
    folder,
  );
});

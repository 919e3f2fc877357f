/** The reference's bank works. `tests/released/docs.slow.ts` checks its types. */
import { pathToFileURL } from "node:url";
import { writeBank } from "../support/bank.ts";
import { hasPermissions, temporaryFolder } from "../support/permissions.ts";

if (hasPermissions) {
  const folder = temporaryFolder();
  writeBank(folder);
  // This registers the bank's test.
  await import(pathToFileURL(`${folder}/bank_test.ts`).href);
}

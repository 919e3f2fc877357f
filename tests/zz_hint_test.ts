/** Tells the user of a plain `deno test` how to run the rest. The file's name makes that the last line. */
import { hasPermissions } from "./support/permissions.ts";

if (!hasPermissions) {
  Deno.test.ignore(
    "to run the tests that need permissions, too: deno task test",
    () => {},
  );
}

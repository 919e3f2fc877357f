/** Tells the user of a plain `deno test` how to run the rest. The file's name makes that the last line. */
import { hasPermissions } from "./support/permissions.ts";

if (!hasPermissions) {
  Deno.test.ignore(
    "to run the simulations and the tests of the tools, too: deno task test",
    () => {},
  );
}

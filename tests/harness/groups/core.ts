import { load } from "./load.ts";

await load("core");

// A plain `deno test` runs the same tests, and grants no permissions.
for (const name of ["run", "read", "write", "env", "net", "sys"] as const) {
  Deno.permissions.revokeSync({ name });
}

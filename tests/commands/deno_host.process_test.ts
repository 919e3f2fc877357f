/** The parts of `gyre` that are specific to Deno. */
import { assertEquals } from "@std/assert";
import { denoHost } from "../../lib/commands/deno_host.ts";
import { test } from "../support/permissions.ts";

test("with the permission, a node sees whether a variable is set", () => {
  const { hasVariable } = denoHost(import.meta, "0.0.0");
  assertEquals(
    [hasVariable?.("PATH"), hasVariable?.("GYRE_UNSET")],
    [true, false],
  );
});

/**
 * Users have linked projects with the imports of `project.json`. The checkout must
 * provide these versions where JSR is out of reach.
 */
import { assertEquals } from "@std/assert";
import config from "../../deno.json" with { type: "json" };
import project from "./project.json" with { type: "json" };

Deno.test("released projects get their versions of @std from deno task setup", () => {
  for (const name of ["@std/assert", "@std/streams"] as const) {
    const released = project.imports[name];
    assertEquals(
      config.imports[name],
      released,
      `linked projects need a stand-in for ${released}, but scripts/setup.ts installs only the version in deno.json`,
    );
  }
});

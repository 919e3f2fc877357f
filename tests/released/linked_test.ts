/**
 * Users have linked projects with the imports of `project.json`. The checkout must
 * provide these versions, or Deno looks for them on JSR, where Gyre isn't published.
 */
import { assert, assertEquals } from "@std/assert";
import config from "../../deno.json" with { type: "json" };
import project from "./project.json" with { type: "json" };

Deno.test("released projects accept the checkout's version", () => {
  assertEquals(project.imports["@gyre/node"], `jsr:${config.name}@^0.1.0`);
  assert(
    /^0\.1\.\d+$/.test(config.version),
    `the version ${config.version} breaks linked projects that import @gyre/node@^0.1.0: use 0.1.x, without a suffix`,
  );
});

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

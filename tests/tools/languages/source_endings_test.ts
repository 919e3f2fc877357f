/** The endings of source files, which each runtime declares. */
import { assert, assertEquals } from "@std/assert";
import {
  runtimeOfSource,
  RUNTIMES,
} from "../../../lib/tools/languages/runtimes.ts";

function isCompiled(ending: string): boolean | undefined {
  return runtimeOfSource(`/src/node.${ending}`)?.sources.isCompiled;
}

Deno.test("each ending that a runtime declares marks a source file", () => {
  for (const { sources } of RUNTIMES) {
    for (const ending of sources.endings) {
      assertEquals(isCompiled(ending), sources.isCompiled, ending);
    }
  }
});

Deno.test("a compiler builds the source files of its own runtime", () => {
  for (const { name, sources, compiler } of RUNTIMES) {
    if (compiler === undefined) continue;
    const builds = (ending: string) => compiler.files.test(`node.${ending}`);
    assert(sources.isCompiled && sources.endings.some(builds), name);
  }
});

Deno.test("released endings stay known, as compiled or as interpreted", () => {
  for (const ending of "go rs java c cc cpp h hpp".split(" ")) {
    assertEquals(isCompiled(ending), true, ending);
  }
  const interpreted = "py js jsx cjs mjs ts tsx cts mts rb pl php lua exs clj";
  for (const ending of interpreted.split(" ")) {
    assertEquals(isCompiled(ending), false, ending);
  }
});

Deno.test("builds, data and names that only resemble an ending are not source files", () => {
  for (const path of ["a.jar", "a.dll", ".env", "a.json", "cargo", "a.py/b"]) {
    assertEquals(runtimeOfSource(path), undefined, path);
  }
});

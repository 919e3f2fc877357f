/** The files that a report may quote. */
import { assertEquals } from "@std/assert";
import { join } from "node:path";
import { RUNTIMES } from "../../../lib/tools/languages/runtimes.ts";
import { readOwnSource } from "../../../lib/tools/source/own_source.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";

test("a project's file is quoted only if a runtime declares its ending", () => {
  const folder = temporaryFolder();
  const isForeign = (ending: string) => {
    const path = join(folder, `node.${ending}`);
    Deno.writeTextFileSync(path, "code");
    const program = { bin: folder, startedMs: Infinity };
    return readOwnSource(path, program) === "foreign";
  };
  const declared = RUNTIMES.flatMap(({ sources }) => sources.endings);
  assertEquals([...declared, "env", "jar"].filter(isForeign), ["env", "jar"]);
});

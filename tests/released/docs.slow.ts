/** The parts of `docs.process_test.ts` that need processes of their own. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { writeBank } from "../support/bank.ts";
import { temporaryFolder, test } from "../support/permissions.ts";
import { Project } from "../support/project.ts";
import { root } from "../support/root.ts";
import { SAMPLES } from "../support/samples.ts";
import { succeed } from "../support/succeed.ts";
import { typeCheck } from "../support/type_check.ts";
import { writeModules } from "./frozen.ts";

const CONFIG = `--config=${fileURLToPath(new URL("deno.json", root))}`;

// Each type check reads all of the library, so today's bank shares this one.
test("released docs: the names and examples pass the type check, and so does today's bank", async () => {
  await using project = new Project();
  const names = [...writeModules(project.dir).keys()];
  const { code, stderr } = await typeCheck([
    ...names.map((name) => join(project.dir, name)),
    ...writeBank(temporaryFolder()),
  ]);
  assertEquals(code, 0, stderr);
});

test("released docs: the programs for stdin and stdout answer init", async () => {
  await using project = new Project();
  writeModules(project.dir);
  for (const args of [["bank_main.ts"], ["main.ts", "counter"]]) {
    const output = await succeed(
      [Deno.execPath(), "run", "-A", CONFIG, ...args],
      project.dir,
      SAMPLES[0]!.input,
    );
    assertStringIncludes(output, "init_ok");
  }
});

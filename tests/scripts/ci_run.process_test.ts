/** `.ci/run` on a machine where all programs are missing, or are mocks that log their calls. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { typeCommand } from "../support/ordinary_shell.ts";
import { temporaryFolder, test } from "../support/permissions.ts";
import { root } from "../support/root.ts";

const CI_RUN = fileURLToPath(new URL(".ci/run", root));
const ignore = Deno.build.os !== "linux";

/** Runs `.ci/run` on a terminal. Returns its output, and the installers that it has called. */
async function run(variables: string[], input: string, redirection = "") {
  const folder = temporaryFolder();
  const log = join(folder, "log");
  const mocks = {
    "apt-get": `echo "apt-get $1" >>"${log}"`,
    "rustup": `echo "rustup $1" >>"${log}"`,
    "id": "echo 0",
    "dirname": `echo "${folder}"`,
  };
  for (const [name, code] of Object.entries(mocks)) {
    Deno.writeTextFileSync(join(folder, name), `#!/bin/sh\n${code}\n`, {
      mode: 0o755,
    });
  }
  Deno.writeTextFileSync(log, "");
  const { output } = await typeCommand([
    ...["env", `PATH=${folder}`, ...variables],
    ...["/bin/sh", "-c", `/bin/bash "$0" ${redirection}`, CI_RUN],
  ], { input });
  return { output, calls: Deno.readTextFileSync(log).split("\n").slice(0, -1) };
}

test(".ci/run installs without asking only in CI", { ignore }, async () => {
  const inCi = await run(["CI=true"], "", "</dev/null");
  assertEquals(inCi.calls, [
    "rustup component",
    "apt-get update",
    "apt-get install",
  ]);
  for (const variables of [[], ["CI=false"]]) {
    const { calls, output } = await run(variables, "", "</dev/null");
    assertEquals(calls, []);
    assertStringIncludes(output, "be skipped: apt-get install -y");
  }
});

test(
  ".ci/run installs Firefox, unless FIREFOX names one",
  { ignore },
  async () => {
    const offersFirefox = async (variables: string[]) =>
      (await run(variables, "", "</dev/null")).output.includes(" firefox-esr ");
    assertEquals(await offersFirefox([]), true);
    assertEquals(await offersFirefox(["FIREFOX=/bin/sh"]), false);
  },
);

test(".ci/run installs only what the user agrees to", { ignore }, async () => {
  assertEquals((await run([], "y\nn\n")).calls, ["rustup component"]);
  assertEquals((await run([], "\nyes\n")).calls, [
    "apt-get update",
    "apt-get install",
  ]);
});

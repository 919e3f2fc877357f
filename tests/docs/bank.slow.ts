/** The reference's bank consists of several files, which `deno test --doc` can't combine. */
import { assertEquals } from "@std/assert";
import { fileURLToPath } from "node:url";
import { documented } from "../support/documented.ts";
import { temporaryFolder, test } from "../support/permissions.ts";
import { root } from "../support/root.ts";

/** The files of the bank, and the pages that show them. */
const BANK = {
  "bank.ts": "docs/reference/replica.md",
  "bank_main.ts": "docs/reference/replica.md",
  "bank_workload.ts": "docs/reference/workload.md",
  "bank_test.ts": "docs/reference/simulation.md",
};

const directory = temporaryFolder();

test("the files of the reference's bank pass the type check and their test", async () => {
  for (const [name, page] of Object.entries(BANK)) {
    const source = documented(page, `// ${name}\n`);
    Deno.writeTextFileSync(`${directory}/${name}`, source);
  }
  const config = fileURLToPath(new URL("deno.json", root));
  const check = ["check", ...Object.keys(BANK)];
  for (const command of [check, ["test", "--no-check", "bank_test.ts"]]) {
    const { code, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
      args: [...command, "--config", config],
      cwd: directory,
    }).output();
    const decoder = new TextDecoder();
    assertEquals(code, 0, decoder.decode(stdout) + decoder.decode(stderr));
  }
});

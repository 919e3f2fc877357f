/** The reference's bank consists of several files, which `deno test --doc` can't combine. */
import { join } from "node:path";
import { documented } from "./documented.ts";

/** The files of the bank, and the pages that show them. */
const BANK = {
  "bank.ts": "docs/reference/replica.md",
  "bank_main.ts": "docs/reference/replica.md",
  "bank_workload.ts": "docs/reference/workload.md",
  "bank_test.ts": "docs/reference/simulation.md",
};

/** Writes the bank's files into a folder, and returns their paths. */
export function writeBank(folder: string): string[] {
  return Object.entries(BANK).map(([name, page]) => {
    const path = join(folder, name);
    Deno.writeTextFileSync(path, documented(page, `// ${name}\n`));
    return path;
  });
}

/** Reads the frozen files of this folder. They are text, so that `deno fmt` and refactorings leave them alone. */
import { join } from "node:path";
import { readFromRoot } from "../support/root.ts";

/** Matches the line that starts a file, such as `-- node.ts --`. A note may follow the name. */
const HEADER = /^-- (\S+).* --\n/m;

/** Returns the texts of the files in an archive, by name. */
export function filesIn(archive: string): Map<string, string> {
  const [_note, ...parts] = readFromRoot(`tests/released/${archive}`)
    .split(HEADER);
  const files = new Map<string, string>();
  for (let i = 0; i < parts.length; i += 2) {
    files.set(parts[i]!, `${parts[i + 1]!.trimEnd()}\n`);
  }
  return files;
}

/** Writes the docs' names and examples into a folder, and returns the modules. */
export function writeModules(folder: string): Map<string, string> {
  const modules = new Map([
    ...filesIn("names.txt"),
    ...filesIn("examples.txt"),
  ]);
  for (const [name, code] of modules) {
    Deno.writeTextFileSync(join(folder, name), code);
  }
  return modules;
}

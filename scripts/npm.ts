/**
 * Builds the npm package: `dist/npm/`, to which `package.json` refers, and an
 * archive. `npm install` runs this, too, for a git URL or a folder.
 */
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import config from "../deno.json" with { type: "json" };
import { readPackage } from "../lib/commands/new/package.ts";
import { writeFiles } from "../lib/tools/process/files.ts";
import { nonEmpty } from "../lib/util/command_line.ts";
import { buildAsset } from "./assets.ts";
import { createSync } from "./npm/tar.ts";
import { readTask } from "./options.ts";

const root = fileURLToPath(new URL("../", import.meta.url));
const archive = `dist/gyre-node-${config.version}.tgz`;
const { values } = readTask({
  name: "deno task npm",
  does: "builds the npm package",
  flags: {
    output: {
      value: "FILE",
      help: `the archive (default ${archive})`,
      parse: nonEmpty,
    },
  },
});
const output = resolve(values.output ?? join(root, archive));

const stage = Deno.makeTempDirSync({ prefix: "gyre-npm-" });
try {
  await buildAsset("package.json.gz"); // and with it `dist/npm/`
  writeFiles(join(stage, "package"), readPackage(root, config.version));
  Deno.mkdirSync(dirname(output), { recursive: true });
  createSync({ file: output, cwd: stage, gzip: true, portable: true }, [
    "package",
  ]);
  console.log(`npm: ${output}`);
} catch (error) {
  console.error(`npm: ${(error as Error).message}`);
  Deno.exitCode = 1;
} finally {
  Deno.removeSync(stage, { recursive: true });
}

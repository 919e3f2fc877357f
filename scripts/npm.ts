/**
 * Builds the npm packages: their folders in `dist/`, and an archive of each.
 * `npm install` runs this, too, for a Git URL or a folder.
 */
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import config from "../deno.json" with { type: "json" };
import { unpack, writeFiles } from "../lib/tools/process/files.ts";
import { nonEmpty, oneOf } from "../lib/util/command_line.ts";
import { buildAsset } from "./assets.ts";
import { createSync } from "./npm/tar.ts";
import { readTask } from "./options.ts";

/** The name of each package's archive. */
const ARCHIVES = {
  library: `gyre-node-${config.version}.tgz`,
  commands: `gyre-cli-${config.version}.tgz`,
};
type Package = keyof typeof ARCHIVES;
const PACKAGES = Object.keys(ARCHIVES) as Package[];

const { values } = readTask({
  name: "deno task npm",
  does: "builds the npm packages",
  about:
    `The library is @gyre/node, in ${ARCHIVES.library}. The commands are @gyre/cli, in ${ARCHIVES.commands}.`,
  flags: {
    only: {
      value: PACKAGES.join("|"),
      help: "build only this package",
      parse: oneOf(PACKAGES),
      repeat: "last", // the script "prepare" of package.json has one already
    },
    dir: {
      value: "DIR",
      help: "the folder for the archives (default: dist)",
      parse: nonEmpty,
    },
  },
});
const dir = resolve(
  values.dir ?? fileURLToPath(new URL("../dist", import.meta.url)),
);

async function writeArchive(name: Package): Promise<void> {
  const files = unpack(readFileSync(await buildAsset(`${name}.json.gz`)));
  const file = join(dir, ARCHIVES[name]);
  const stage = Deno.makeTempDirSync({ prefix: "gyre-npm-" });
  try {
    writeFiles(join(stage, "package"), files);
    createSync({ file, cwd: stage, gzip: true, portable: true }, ["package"]);
  } finally {
    Deno.removeSync(stage, { recursive: true });
  }
  console.log(`npm: ${file}`);
}

try {
  Deno.mkdirSync(dir, { recursive: true });
  for (const name of values.only ? [values.only] : PACKAGES) {
    await writeArchive(name);
  }
} catch (error) {
  console.error(`npm: ${(error as Error).message}`);
  Deno.exitCode = 1;
}

/**
 * Builds the npm package: `dist/npm/`, to which `package.json` refers, and an
 * archive of it. `npm install` runs this, too, for a git URL or a folder.
 */
import { Buffer } from "node:buffer";
import { chmodSync, cpSync, readdirSync, rmSync, statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import config from "../deno.json" with { type: "json" };
import manifest from "../package.json" with { type: "json" };
import { COMMANDS } from "../lib/commands/commands.ts";
import { Task } from "./options.ts";
import { buildPlayer } from "./playground/player.ts";

const HELP = `Builds the npm package.

Usage: deno task npm [options]

  --output FILE   the package (default: dist/gyre-node-${config.version}.tgz)
  -h, --help      show this`;

const NATS = "@nats-io/transport-node";
const root = fileURLToPath(new URL("../", import.meta.url));
/** The compiled package, which `package.json` refers to. */
const built = join(root, "dist/npm");
const INLINE_MAP =
  /\/\/# sourceMappingURL=data:application\/json;base64,([\w+/=]+)\s*$/;

const task: Task = new Task("npm", HELP);
const options = task.options({
  output: {
    type: "string",
    default: join(root, `dist/gyre-node-${config.version}.tgz`),
  },
});
if (options.output === "") task.usageError("--output must name a file");
const output = resolve(options.output);

/** All files below a folder. */
function filesOf(dir: string): string[] {
  return readdirSync(dir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
}

async function run(program: string, args: string[], cwd: string) {
  const { success, stderr } = await new Deno.Command(program, {
    args,
    cwd,
    env: { NO_COLOR: "1" },
    stdin: "null",
    stdout: "null",
    stderr: "piped",
  }).output();
  if (success) return;
  console.error(`npm: ${new TextDecoder().decode(stderr).trim()}`);
  Deno.exit(1);
}

/** Writes the sources: `lib/`, a module per export that refers to it, and the command. */
function writeSources(dir: string): void {
  cpSync(join(root, "lib"), join(dir, "lib"), { recursive: true });
  const command = Deno.readTextFileSync(join(root, "scripts/npm/gyre.ts"));
  Deno.writeTextFileSync(
    join(dir, "gyre.ts"),
    command.replaceAll('"../../lib/', '"./lib/')
      // Node.js 20 warns about JSON modules.
      .replace(
        /^import config .*$/m,
        `const config = { version: "${config.version}" };`,
      ),
  );
  const exports: Record<string, string> = { "./gyre": "./gyre.ts" };
  for (const name of Object.keys(COMMANDS)) {
    exports[`./commands/${name}`] = `./lib/commands/${name}.ts`;
  }
  for (const name of ["worker", "cli"]) {
    exports[`./commands/sim/${name}`] = `./lib/commands/sim/${name}.ts`;
  }
  for (const [name, path] of Object.entries(manifest.exports)) {
    const source = config.exports[name as keyof typeof config.exports];
    const module = `./${basename(path, ".js")}.ts`;
    Deno.writeTextFileSync(join(dir, module), `export * from "${source}";\n`);
    exports[name] = module;
  }
  const { name, version, license, compilerOptions } = config;
  Deno.writeTextFileSync(
    join(dir, "deno.json"),
    JSON.stringify({
      name,
      version,
      license,
      exports,
      compilerOptions,
      // An optional package, for `gyre up`.
      imports: { [NATS]: config.imports[NATS] },
    }),
  );
}

/** Moves the source map of a compiled file into a file of its own, without the paths of this machine. */
function moveMap(file: string): void {
  const code = Deno.readTextFileSync(file);
  const map = JSON.parse(
    Buffer.from(INLINE_MAP.exec(code)![1]!, "base64").toString(),
  );
  const name = basename(file);
  map.sources = [name.replace(/js$/, "ts")];
  Deno.writeTextFileSync(`${file}.map`, JSON.stringify(map));
  Deno.writeTextFileSync(
    file,
    code.replace(INLINE_MAP, `//# sourceMappingURL=${name}.map\n`),
  );
}

/** Compiles the sources into `dist/npm/`. */
async function compile(): Promise<void> {
  const stage = Deno.makeTempDirSync({ prefix: "gyre-npm-" });
  try {
    writeSources(stage);
    const args = ["pack", "--quiet", "--allow-dirty", "--output", "packed.tgz"];
    await run(Deno.execPath(), args, stage);
    await run("tar", ["-xzf", "packed.tgz"], stage);
    const compiled = join(stage, "package");
    for (const file of filesOf(compiled)) {
      if (file.endsWith(".js")) moveMap(file);
      else if (!file.endsWith(".d.ts")) Deno.removeSync(file);
    }
    const player = join(compiled, "lib/report/player.txt");
    Deno.writeTextFileSync(player, await buildPlayer());
    // npm sets this only at `npm install`, not when a linked checkout is built again.
    chmodSync(join(compiled, "gyre.js"), 0o755);
    rmSync(built, { recursive: true, force: true });
    cpSync(compiled, built, { recursive: true });
  } finally {
    Deno.removeSync(stage, { recursive: true });
  }
}

/** Whether `dist/npm/` is newer than all that it is made of: npm runs `prepare` twice for a git URL. */
function isCompiled(): boolean {
  const inputs = [
    "deno.json",
    "package.json",
    "scripts/npm.ts",
    "scripts/npm/gyre.ts",
  ]
    .map((name) => join(root, name));
  const sources = ["lib", "playground"].map((name) => join(root, name))
    .flatMap((dir) => [
      dir,
      ...readdirSync(dir, { recursive: true, encoding: "utf8" })
        .map((name) => join(dir, name)),
    ]);
  const modified = [...inputs, ...sources]
    .map((path) => statSync(path).mtimeMs);
  const builtAt = statSync(join(built, "gyre.js"), { throwIfNoEntry: false });
  return builtAt !== undefined && builtAt.mtimeMs > Math.max(...modified);
}

/** Packs `dist/npm/` with a README of its own, and without the script that builds it. */
async function pack(): Promise<void> {
  const stage = Deno.makeTempDirSync({ prefix: "gyre-npm-" });
  try {
    const dir = join(stage, "package");
    cpSync(built, join(dir, "dist/npm"), { recursive: true });
    cpSync(join(root, "LICENSE"), join(dir, "LICENSE"));
    cpSync(join(root, "scripts/npm/README.md"), join(dir, "README.md"));
    // package.json has no version: with one, Deno before 2.9 takes a link to a
    // checkout for a link to an npm package, which needs a node_modules folder.
    const { scripts: _, name, ...others } = manifest;
    const published = { name, version: config.version, ...others };
    Deno.writeTextFileSync(
      join(dir, "package.json"),
      JSON.stringify(published, null, 2),
    );
    Deno.mkdirSync(dirname(output), { recursive: true });
    await run("tar", ["-czf", output, "package"], stage);
  } finally {
    Deno.removeSync(stage, { recursive: true });
  }
}

if (!isCompiled()) await compile();
await pack();
console.log(`npm: ${output}`);

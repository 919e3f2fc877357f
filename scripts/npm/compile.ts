/** Compiles `lib/` to JavaScript with declarations, in `dist/npm/`. */
import { Buffer } from "node:buffer";
import { chmodSync, cpSync, existsSync, readdirSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import config from "../../deno.json" with { type: "json" };
import manifest from "../../package.json" with { type: "json" };
import { runBundler } from "../bundler.ts";
import { ENTRIES } from "../entries.ts";
import { BUNDLED } from "../packages.ts";
import { extractSync } from "./tar.ts";

const NATS = "@nats-io/transport-node";
const KOFFI = { name: "@koromix/koffi-win32-x64", version: "3.5.1" };
const root = fileURLToPath(new URL("../../", import.meta.url));
/** The compiled package, which `package.json` refers to. */
const built = join(root, "dist/npm");
const INLINE_MAP =
  /\/\/# sourceMappingURL=data:application\/json;base64,([\w+/=]+)\s*$/;

/** All files below a folder. */
function filesOf(dir: string): string[] {
  return readdirSync(dir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
}

/** Runs a program. Returns its stderr, or throws that if the program fails. */
async function runTool(
  program: string,
  args: string[],
  cwd: string,
): Promise<string> {
  const { success, stderr } = await new Deno.Command(program, {
    args,
    cwd,
    env: { NO_COLOR: "1" },
    stdin: "null",
    stdout: "null",
    stderr: "piped",
  }).output();
  const text = new TextDecoder().decode(stderr).trim();
  if (!success) throw new Error(text);
  return text;
}

/** Writes the sources: `lib/`, a module per export that refers to it, and the command. */
function writeSources(dir: string): void {
  cpSync(join(root, "lib"), join(dir, "lib"), {
    recursive: true,
    // These files are no modules. `lib/tools/util/embedded.ts` has their texts.
    filter: (path) => basename(path) !== "embedded",
  });
  const command = Deno.readTextFileSync(join(root, "scripts/npm/gyre.ts"));
  Deno.writeTextFileSync(
    join(dir, "gyre.ts"),
    command.replaceAll('"../../lib/', '"./lib/')
      // The compiled package has no deno.json.
      .replace(
        /^import config .*$/m,
        `const config = { version: "${config.version}" };`,
      ),
  );
  const exports: Record<string, string> = { "./gyre": "./gyre.ts" };
  for (const path of ENTRIES) exports[`./lib/${path}`] = `./lib/${path}.ts`;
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
  // Deno needs this comment outside `node_modules`. It adds no line, so the map holds.
  const types = name.replace(/js$/, "d.ts");
  const hasTypes = existsSync(join(dirname(file), types)) &&
    !code.startsWith("#!");
  Deno.writeTextFileSync(
    file,
    (hasTypes ? `/* @ts-self-types="./${types}" */ ` : "") +
      code.replace(INLINE_MAP, `//# sourceMappingURL=${name}.map\n`),
  );
}

/** Replaces the modules that import packages with bundles, so that the package has no dependencies. */
async function bundlePackages(compiled: string): Promise<void> {
  for (const [module, licences] of Object.entries(BUNDLED)) {
    const code = await runBundler(["--minify", `${module}.ts`], root);
    const notice = Object.entries(licences).map(([name, licence]) =>
      `// Contains ${name} and its dependencies: https://www.npmjs.com/package/${name} (${licence} licence)`
    ).join("\n");
    const file = join(compiled, `${module}.js`);
    Deno.writeTextFileSync(file, `${notice}\n${code}\n`);
    Deno.removeSync(`${file}.map`);
  }
}

/** Adds the library with which Node.js calls Windows. Deno installs it on any system, unlike npm. */
async function addKoffi(stage: string, compiled: string): Promise<void> {
  const project = join(stage, "koffi");
  Deno.mkdirSync(project);
  // Only the main package has the licence.
  const manifest = {
    dependencies: { [KOFFI.name]: KOFFI.version, koffi: KOFFI.version },
  };
  Deno.writeTextFileSync(
    join(project, "package.json"),
    JSON.stringify(manifest),
  );
  await runTool(
    Deno.execPath(),
    ["install", "--os=win32", "--arch=x64", "--node-modules-linker=hoisted"],
    project,
  );
  const file = join(compiled, "lib/tools/system/koffi.node");
  cpSync(
    join(project, "node_modules", KOFFI.name, "win32_x64/koffi.node"),
    file,
  );
  const licence = Deno.readTextFileSync(
    join(project, "node_modules/koffi/LICENSE.txt"),
  );
  Deno.writeTextFileSync(
    `${file}.txt`,
    `Koffi ${KOFFI.version} by Niels Martignène: https://koffi.dev/\n\n${licence}`,
  );
}

/**
 * Compiles the package.
 *
 * @param assets The paths of the built files that it contains.
 * @throws {Error} The compiler or the bundler fails.
 */
export async function compilePackage(assets: readonly string[]): Promise<void> {
  const stage = Deno.makeTempDirSync({ prefix: "gyre-npm-" });
  try {
    writeSources(stage);
    const args = ["pack", "--allow-dirty", "--output", "packed.tgz"];
    const diagnostics = await runTool(Deno.execPath(), args, stage);
    extractSync({ file: join(stage, "packed.tgz"), cwd: stage });
    const compiled = join(stage, "package");
    // If one export lacks a type, Deno leaves out all declarations and still succeeds.
    if (!existsSync(join(compiled, "mod.d.ts"))) {
      throw new Error(diagnostics.split("Could not generate types")[0]);
    }
    for (const file of filesOf(compiled)) {
      if (file.endsWith(".js")) moveMap(file);
      else if (!file.endsWith(".d.ts")) Deno.removeSync(file);
    }
    await bundlePackages(compiled);
    await addKoffi(stage, compiled);
    // Without exports, TypeScript doesn't take the declarations for a module.
    Deno.writeTextFileSync(
      join(compiled, "lib/commands/sim/cli.d.ts"),
      "export {};\n",
    );
    for (const asset of assets) {
      cpSync(asset, join(compiled, "lib/assets", basename(asset)));
    }
    // npm sets this only at `npm install`, not when a linked checkout is built again.
    chmodSync(join(compiled, "gyre.js"), 0o755);
    rmSync(built, { recursive: true, force: true });
    cpSync(compiled, built, { recursive: true });
  } finally {
    Deno.removeSync(stage, { recursive: true });
  }
}

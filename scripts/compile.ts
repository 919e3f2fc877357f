/** Builds a standalone binary: Gyre's own, or that of another node. */
import { basename, dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { COMMANDS } from "../lib/commands/commands.ts";
import { bundled } from "./bundle.ts";
import { DENO_VERSION, denortFromNpm } from "./denort.ts";
import { Task } from "./options.ts";
import { buildPlayer } from "./playground/player.ts";

const HELP = `Builds a standalone binary.

Usage: deno task compile [options]

  --entry FILE    the program (default: Gyre's; in a project of your own its
                  task says main.ts)
  --output FILE   the binary (default: dist/gyre; there dist/node)
  --allow LIST    what the program may do besides, by Deno's permissions: with
                  read,write=/tmp,env it has --allow-read --allow-write=/tmp
                  --allow-env (default: nothing; Gyre's own binary gets
                  read,write,run,env,net,sys for gyre test, up and ask, and read,write
                  for --journal; otherwise it drops all when it starts)
  --target NAME   the system that it is for, such as aarch64-apple-darwin; see
                  deno compile --help (default: this one)
  --runtime=npm   take the runtime from an npm package instead of Deno's download
                  server; builds with Deno ${DENO_VERSION}, on Linux x86-64 only
  -h, --help      show this`;

const TARGET = "x86_64-unknown-linux-gnu";
const root = fileURLToPath(new URL("../", import.meta.url));
const DENORT = join(root, `dist/denort-${DENO_VERSION}`);
/**
 * As in `deno task start`: a young generation of half of V8's default takes up
 * to 40 MB off the peak, at no more CPU; `gc` lets an idle node collect. Between
 * starts, Deno keeps only functions that were compiled before the program ran, and
 * `no-lazy` compiles all of them then.
 */
const V8_FLAGS = "--v8-flags=--max-semi-space-size=8,--expose-gc,--no-lazy";
const decoder = new TextDecoder();

function fail(text: string): never {
  console.error(`compile: ${text}`);
  Deno.exit(1);
}

/** How to get a binary where the runtime can't be downloaded. */
function wayOut(deno: string): string {
  return `Deno ${deno} puts a program behind a runtime, denort, which it downloads the first time.
Where that can't be:
- set DENORT_BIN to the path of a denort of Deno ${deno}, got elsewhere: denort-….zip of
  https://github.com/denoland/deno/releases/tag/v${deno}; or
- on Linux x86-64, where an npm registry can be reached: deno task compile --runtime=npm`;
}

const task: Task = new Task("compile", HELP);
const OWN_ENTRY = join(root, "main.ts");
const { entry, output, allow, runtime, target } = task.options({
  entry: { type: "string", default: OWN_ENTRY },
  output: { type: "string", default: join(root, "dist/gyre") },
  allow: { type: "string" },
  runtime: { type: "string" },
  target: { type: "string", default: Deno.build.target },
}, ["entry", "output", "allow", "target"]);
if (runtime !== undefined && runtime !== "npm") {
  task.usageError(`--runtime must be npm, not '${runtime}'`);
}
const permissions =
  (allow ?? (entry === OWN_ENTRY ? "read,write,run,env,net,sys" : ""))
    .split(",").filter((name) => name !== "").map((name) => `--allow-${name}`);
for (const [name, file] of Object.entries({ entry, output })) {
  if (file === "") task.usageError(`--${name} must name a file`);
}
const extension = target.includes("windows") ? ".exe" : "";
const binary = resolve(output.replace(/\.exe$/, "") + extension);
/** Where it is built: one that was there before stays until this one has started. */
const fresh = join(dirname(binary), `new-${basename(binary)}`);
Deno.mkdirSync(dirname(binary), { recursive: true });

let deno = [Deno.execPath()];
const env: Record<string, string> = { RUST_BACKTRACE: "0", NO_COLOR: "1" };
if (runtime === "npm") {
  const wrong = [Deno.build.target, target].find((name) => name !== TARGET);
  if (wrong !== undefined) {
    fail(
      `--runtime=npm has a runtime for ${TARGET} only, and this is ${wrong}: leave the option out, or set DENORT_BIN`,
    );
  }
  await denortFromNpm(DENORT).catch((error) => fail(error.message));
  deno = ["npx", "-y", `deno@${DENO_VERSION}`];
  env.DENORT_BIN = DENORT;
}

const modules = Deno.makeTempDirSync({
  dir: dirname(binary),
  prefix: "bundle-",
});
const module = await bundled(resolve(entry), modules).catch((error) => {
  const [reason] = (error as Error).message.split("\n");
  console.error(
    `compile: not bundled, so that the binary starts up to a tenth later: ${reason}`,
  );
  return resolve(entry);
});
const isBundled = dirname(module) === modules;
const assets = isBundled
  ? [...Deno.readDirSync(modules)].filter(({ name }) => name.endsWith(".map"))
    .map(({ name }) => join(modules, name))
  : [];
/** The player for the reports of `gyre test`: beside its module, and for runs from a checkout. */
if (entry === OWN_ENTRY) {
  try {
    const player = await buildPlayer();
    const dist = join(root, "dist");
    Deno.mkdirSync(dist, { recursive: true });
    Deno.mkdirSync(join(modules, "lib/commands"), { recursive: true });
    const places = (isBundled ? [dist, join(modules, "lib/commands")] : [dist])
      .map((dir) => join(dir, "player.txt"));
    for (const place of places) Deno.writeTextFileSync(place, player);
    assets.push(places.at(-1)!);
  } catch (error) {
    const [reason] = (error as Error).message.split("\n");
    console.error(
      `compile: reports of gyre test will have no player: ${reason}`,
    );
  }
}
if (entry === OWN_ENTRY && isBundled) {
  // The dispatcher loads them by computed names, which the bundler can't follow.
  const commands = join(modules, "lib/commands");
  for (const name of Object.keys(COMMANDS)) {
    await bundled(join(root, `lib/commands/${name}.ts`), commands);
  }
  assets.push(commands);
}
const [program, ...args] = deno;
const { success, stderr } = await new Deno.Command(program!, {
  args: [
    ...args,
    "compile",
    "--no-check", // `deno task check` does that
    "--no-prompt", // no other permission is asked for at run time
    ...permissions,
    V8_FLAGS,
    ...isBundled ? ["--no-config"] : [], // it would be read at each start
    ...assets.flatMap((asset) => ["--include", asset]),
    ...target === Deno.build.target ? [] : ["--target", target],
    "--output",
    fresh,
    module,
  ],
  env,
  stdin: "null",
  stdout: "inherit",
  stderr: "piped",
}).output();
Deno.removeSync(modules, { recursive: true });
const said = decoder.decode(stderr).trim();
if (!success) {
  const noRuntime = said.match(/^ *\d+: (.*denort.*)$/m)?.[1];
  if (noRuntime === undefined) fail(said);
  fail(`no runtime: ${noRuntime}\n${wayOut(Deno.version.deno)}`);
}
console.error(said);

if (target !== Deno.build.target) {
  Deno.renameSync(fresh, binary);
  console.error(`compile: ${binary} is built for ${target}, and not started`);
  Deno.exit();
}
// A runtime of another Deno version makes a binary that does not start. A node
// whose input is at its end does, and ends.
const check = await new Deno.Command(fresh, { env, stdin: "null" }).output();
if (!check.success) {
  Deno.removeSync(fresh);
  const [reason = ""] = decoder.decode(check.stderr).split("\n");
  const wayOut = reason.includes("NotCapable")
    ? "--allow grants permissions (try --help)"
    : `is DENORT_BIN, if set, a denort of Deno ${Deno.version.deno}?`;
  fail(`the binary does not start: ${reason}; ${wayOut}`);
}
Deno.renameSync(fresh, binary);
console.error(`compile: ${binary} is built, and starts`);

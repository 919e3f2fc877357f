/**
 * Runs each language's formatter and linter on its folder `embedded/`. Tools that don't come
 * with a compiler are installed in `dist/linters/`. Deno itself checks JavaScript and Markdown.
 */
import { assertEquals } from "@std/assert";
import { cpSync, rmSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { QUICK_COMPILER } from "../support/languages/go_compiler.ts";
import { root } from "../support/root.ts";
import { succeed } from "../support/succeed.ts";

/** This version of mypy still knows the standard library of Python 3.8. */
const PYTHON_TOOLS = ["ruff==0.17.9", "mypy==1.14.1"];
const GO_VARIABLES = Object.entries(QUICK_COMPILER).map((pair) =>
  pair.join("=")
);
const JAVA_FORMAT = "2.0.0";
const TOOLS = fileURLToPath(new URL("dist/linters", root));

const folderOf = (runtime: string) =>
  fileURLToPath(new URL(`lib/tools/languages/${runtime}/embedded`, root));

/** Returns a function that runs a command, which must succeed. It splits only its first argument at spaces. */
function runnerIn(folder: string, ...variables: string[]) {
  return (command: string, ...args: string[]) =>
    succeed(["env", ...variables, ...command.split(" "), ...args], folder);
}

Deno.test("Python passes ruff format, ruff check and mypy --strict", async () => {
  await succeed(["python3", "-m", "venv", `${TOOLS}/python`]);
  const run = runnerIn(folderOf("python"), `PATH=${TOOLS}/python/bin`);
  await run("pip install --no-compile", ...PYTHON_TOOLS);
  await run("ruff format --no-cache --diff");
  await run("ruff check --no-cache");
  const others = [
    "tests/end_to_end/exercise",
    "tests/end_to_end/mutants",
    "tests/fixtures/consensus",
    "tests/fixtures/python_styles",
    "tests/fixtures/races",
    "tests/fixtures/raft",
    "bench/peers",
  ]
    .map((path) => fileURLToPath(new URL(path, root)));
  await run("ruff format --no-cache --diff", ...others);
  await run("ruff check --no-cache", ...others);
  await run("mypy --cache-dir=/dev/null .");
  // The examples don't run inside users' interpreters, and so may use the latest Python.
  const examples = fileURLToPath(new URL("examples/seats/python", root));
  await run("ruff format --no-cache --target-version py315 --diff", examples);
  await run("ruff check --no-cache --target-version py315", examples);
});

Deno.test("Go passes gofmt and go vet", async () => {
  const run = runnerIn(folderOf("go"), ...GO_VARIABLES);
  assertEquals(await run("gofmt -d ."), "");
  await run("go vet ./...");
  // The command above has skipped the packages that compile only for WebAssembly.
  const inWasm = runnerIn(
    folderOf("go"),
    ...GO_VARIABLES,
    "GOOS=wasip1",
    "GOARCH=wasm",
  );
  const listedBy = async (runner: typeof run) =>
    new Set((await runner("go list ./...")).trim().split("\n"));
  const skipped = (await listedBy(inWasm)).difference(await listedBy(run));
  await inWasm("go vet", ...skipped);
});

Deno.test("the solutions in Go pass gofmt and go vet", async () => {
  for (
    const path of [
      "bench/peers/spread",
      "examples/seats/go",
      "tests/end_to_end/mutants/go",
    ]
  ) {
    const run = runnerIn(fileURLToPath(new URL(path, root)), ...GO_VARIABLES);
    assertEquals(await run("gofmt -d ."), "");
    await run("go vet ./...");
  }
});

Deno.test("Rust passes rustfmt and Clippy", async () => {
  // Cargo writes a lock file, which must not get into the package.
  const copy = `${TOOLS}/rust`;
  rmSync(copy, { recursive: true, force: true });
  cpSync(folderOf("rust"), copy, { recursive: true });
  const run = runnerIn(
    copy,
    "GYRE_LIBRARY=probe.dll",
    `CARGO_TARGET_DIR=${TOOLS}/target`,
    "CARGO_RESOLVER_INCOMPATIBLE_RUST_VERSIONS=fallback",
  );
  await run("cargo fmt --check");
  await run("cargo clippy --lib --examples -- --deny warnings");
});

Deno.test("Java passes google-java-format and javac -Xlint", async () => {
  // These programs end too soon to gain from the optimizing compiler.
  const run = runnerIn(
    folderOf("jvm"),
    "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
  );
  await run(
    "mvn --batch-mode org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy",
    `-Dartifact=com.google.googlejavaformat:google-java-format:${JAVA_FORMAT}:jar:all-deps`,
    `-DoutputDirectory=${TOOLS}`,
  );
  const jar = `${TOOLS}/google-java-format-${JAVA_FORMAT}-all-deps.jar`;
  const file = "GyreProbe.java";
  await run("java -jar", jar, "--dry-run", "--set-exit-if-changed", file);
  await run("javac --release 8 -Xlint:all,-options -Werror -d", TOOLS, file);
});

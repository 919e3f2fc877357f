/** The build script, without network access. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { bundle } from "../../scripts/bundle.ts";
import { elfSize } from "../../scripts/denort.ts";
import { outcome } from "../support/outcome.ts";
import { test, variable } from "../support/permissions.ts";

function compile(args: string[], env: Record<string, string> = {}) {
  const script = ["run", "--quiet", "--no-check", "-A", "scripts/compile.ts"];
  const cwd = new URL("../../", import.meta.url);
  return outcome([Deno.execPath(), ...script, ...args], { cwd, env });
}

/** Checks that a text names the official runtime first, and the one from npm as a fallback. */
function assertLeadsWithOfficialRuntime(text: string): void {
  const order = /official runtime .*closed network.*third party's/s;
  assert(order.test(text.replace(/[\s,]+/g, " ")), text);
}

test("compile: an invalid option prints one line that names it and --help", async () => {
  for (
    const [arg, reason] of [
      ["--nope", "Unknown option '--nope'"],
      ["--runtime=jsr", "--runtime must be one of npm, not 'jsr'"],
      ["gyre", "Unexpected argument 'gyre'"],
    ] as const
  ) {
    const { code, stderr } = await compile([arg]);
    assertEquals([code, stderr.trim().split("\n").length], [2, 1]);
    assertStringIncludes(stderr, reason);
    assertStringIncludes(stderr, " (try --help)");
  }
});

test("compile --help prints to stdout", async () => {
  const { code, stdout, stderr } = await compile(["--help"]);
  assertEquals([code, stderr], [0, ""]);
  assertLeadsWithOfficialRuntime(stdout);
});

test({
  name: "compile --runtime=npm names the supported platform on others",
  ignore: Deno.build.target === "x86_64-unknown-linux-gnu",
  fn: async () => {
    const { code, stderr } = await compile(["--runtime=npm"]);
    assertEquals(code, 1);
    assertStringIncludes(stderr, "x86_64-unknown-linux-gnu only");
  },
});

test("compile --allow refuses permissions that Deno doesn't have", async () => {
  const { code, stderr } = await compile(["--allow", "read,flying=/tmp"]);
  assertEquals(code, 1);
  assertStringIncludes(stderr, "unexpected argument '--allow-flying");
});

async function withoutRuntime(env: Record<string, string>, reason: string) {
  const dist = new URL("../../dist/", import.meta.url);
  await Deno.mkdir(dist, { recursive: true });
  const gyre = new URL(Deno.build.os === "windows" ? "gyre.exe" : "gyre", dist);
  const made = await Deno.writeTextFile(gyre, "", { createNew: true })
    .then(() => true, () => false);
  const { code, stderr } = await compile([], env);
  await Deno.stat(gyre); // a failed build keeps the previous binary
  if (made) await Deno.remove(gyre);
  assertEquals(code, 1);
  assertStringIncludes(stderr, `compile: no runtime: ${reason}`);
  assertStringIncludes(stderr, "DENORT_BIN");
  assertStringIncludes(stderr, "deno task compile --runtime=npm");
  assertLeadsWithOfficialRuntime(stderr);
  assertEquals(/backtrace|^\s+at /m.test(stderr), false);
}

test({
  name:
    "compile: if the runtime can't be downloaded, the error names the alternatives",
  ignore: variable("DENORT_BIN") !== undefined,
  fn: async () => {
    // An empty cache: an earlier build may have downloaded the runtime.
    const cache = await Deno.makeTempDir({ prefix: "gyre-compile-" });
    const env = { DENO_DIR: cache, HTTPS_PROXY: "http://127.0.0.1:1" };
    await withoutRuntime(
      { ...env, NO_PROXY: "" },
      "error sending request for url (https://dl.deno.land/",
    ).finally(() => Deno.remove(cache, { recursive: true }));
  },
});

test("compile: if DENORT_BIN doesn't exist, the error names the alternatives", () =>
  withoutRuntime(
    { DENORT_BIN: "/nowhere" },
    "Could not find denort at '/nowhere'",
  ));

test("bundled code has one module per dynamic import, and its errors name source lines", async () => {
  const dir = await Deno.makeTempDir({ prefix: "gyre-bundle-" });
  const write = (name: string, ...lines: string[]) =>
    Deno.writeTextFile(`${dir}/${name}`, lines.join("\n"));
  await write(
    "main.ts",
    'const { fail } = await import("./part.ts");',
    "fail();",
  );
  await write(
    "part.ts",
    'import { text } from "./text.ts";',
    "export const",
    "  fail = (): never => {",
    "    throw new Error(text);",
    "  };",
  );
  await write("text.ts", 'export const text: string = "oops";');
  await bundle(`${dir}/main.ts`, `${dir}/out`);
  const module = `${dir}/out/main.js`;
  const { stderr } = await outcome([Deno.execPath(), "run", module]);
  const files = [...Deno.readDirSync(`${dir}/out`)].map(({ name }) => name);
  const map = await Deno.readTextFile(`${module}.map`);
  await Deno.remove(dir, { recursive: true });
  assertStringIncludes(stderr, "Error: oops");
  assertStringIncludes(stderr, "/part.ts:4:11");
  assertStringIncludes(stderr, "/main.ts:2:1");
  assertEquals(files.filter((name) => name.endsWith(".js")).length, 2);
  assertEquals(map.includes("sourcesContent"), false);
});

Deno.test("elfSize returns the end of the section headers, and 0 for other files", () => {
  const bytes = new Uint8Array(70);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, 0x7f454c46);
  view.setBigUint64(0x28, 1000n, true);
  view.setUint16(0x3a, 64, true);
  view.setUint16(0x3c, 3, true);
  assertEquals(elfSize(bytes), 1192);
  assertEquals(elfSize(bytes.subarray(0, 63)), 0);
  view.setUint32(0, 0x7f454c47);
  assertEquals(elfSize(bytes), 0);
});

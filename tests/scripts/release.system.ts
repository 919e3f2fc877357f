/** The steps of a release, with `dist/gyre`. They need git, Go, tar and Python. */
import {
  assert,
  assertEquals,
  assertStringIncludes,
  assertThrows,
} from "@std/assert";
import { archive } from "../../scripts/archive.ts";
import { commitOf, stampCommit } from "../../scripts/commit.ts";
import { isFull } from "../support/form.ts";
import { outcome } from "../support/outcome.ts";
import { root } from "../support/root.ts";
import { succeed } from "../support/succeed.ts";
import { Project } from "../support/source_project.ts";

const TRIAL = ["bash", "scripts/try_binary.sh"] as const;

/** Runs git without the user's settings, and without the variables of a hook. */
function git(cwd: string, command: string): string {
  const { success, stdout } = new Deno.Command("git", {
    args: `-c user.name=a -c user.email=a@example.com ${command}`.split(" "),
    cwd,
    clearEnv: true,
    env: { PATH: Deno.env.get("PATH")! },
  }).outputSync();
  assert(success, command);
  return new TextDecoder().decode(stdout);
}

Deno.test("a build names only its own commit, and marks changes", () => {
  using project = new Project({ "inner/file": "1" });
  const { folder } = project;
  assertEquals(commitOf(folder), undefined, "no repository");
  git(folder, "init");
  assertEquals(commitOf(folder), undefined, "no commit");
  git(folder, "add .");
  git(folder, "commit -m first");
  const hash = git(folder, "rev-parse HEAD").slice(0, 12);
  assertEquals(commitOf(folder), hash);
  assertEquals(commitOf(`${folder}/inner`), undefined, "another's repository");
  project.write({ "inner/file": "2" });
  assertEquals(commitOf(folder), `${hash}-dirty`);
  project.write({ "inner/file": "1", "untracked": "" });
  assertEquals(commitOf(folder), `${hash}-dirty`);
});

Deno.test("a build names no commit if git isn't installed", async () => {
  const script =
    'import { commitOf } from "./scripts/commit.ts"; console.log(commitOf("."))';
  const { stdout, stderr } = await outcome([Deno.execPath(), "eval", script], {
    cwd: root,
    env: { PATH: "/nowhere" },
  });
  assertEquals(stdout, "undefined\n", stderr);
});

Deno.test("a build fails if it has no place for the commit", () => {
  using project = new Project({ "main.js": "" });
  assertThrows(
    () => stampCommit(`${project.folder}/main.js`, "abc"),
    Error,
    "can't record the commit",
  );
});

for (
  const [name, unpack] of [
    ["a.tar.gz", "mkdir out && tar -xzf a.tar.gz -C out && test -x out/gyre"],
    ["a.zip", "python3 -m zipfile -e a.zip out"],
  ] as const
) {
  Deno.test(`${name} is compressed, and has the binary, the licence and a checksum`, async () => {
    const binary = "code".repeat(10_000);
    using project = new Project({ gyre: binary });
    const { folder } = project;
    Deno.chmodSync(`${folder}/gyre`, 0o644);
    const sum = archive(`${folder}/gyre`, `${folder}/${name}`);
    assertEquals(sum, await succeed(["sha256sum", name], folder));
    assert(Deno.statSync(`${folder}/${name}`).size < binary.length / 10);
    await succeed(["sh", "-c", unpack], folder);
    assertEquals(project.read("out/gyre"), binary);
    assertStringIncludes(project.read("out/LICENSE"), "MIT");
  });
}

Deno.test("the trial fails on a wrong exit code, and on wrong output", async () => {
  for (const script of ["echo passed; exit 1", "echo failed"]) {
    using project = new Project({ gyre: `#!/bin/sh\n${script}\n` });
    const file = `${project.folder}/gyre`;
    Deno.chmodSync(file, 0o755);
    const { code, stderr } = await outcome([...TRIAL, file], { cwd: root });
    assertEquals(code, 1);
    assertStringIncludes(stderr, "expected exit code 0 and 'passed'");
  }
});

Deno.test("dist/gyre passes the trial", async () => {
  await succeed([...TRIAL, "dist/gyre"]);
});

Deno.test("dist/gyre passes it with WebAssembly, as on other systems", {
  ignore: !isFull,
}, async () => {
  await succeed(["env", "GYRE_NATIVE=off", ...TRIAL, "dist/gyre"]);
});

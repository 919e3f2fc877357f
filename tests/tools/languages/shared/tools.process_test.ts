/** Folders, the cache of programs, and the errors of tools. */
import { existsSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { compiler } from "../../../../lib/tools/languages/go/build.ts";
import {
  keepProgram,
  MAX_SAVED_BYTES,
  restoreBuild,
  saveBuild,
  workFolder,
} from "../../../../lib/tools/languages/shared/cache.ts";
import {
  ancestorsOf,
  filesIn,
  isInside,
  lastChangedMs,
  pathsIn,
  readFileStart,
} from "../../../../lib/tools/languages/shared/folders.ts";
import {
  isOlder,
  staleBuild,
} from "../../../../lib/tools/languages/shared/stale.ts";
import {
  NotOneProgram,
  onlyProgram,
  ProgramError,
  UnreadyProgram,
} from "../../../../lib/tools/languages/shared/program_errors.ts";
import {
  BuildFailure,
  runTool,
} from "../../../../lib/tools/languages/shared/toolchain.ts";
import { fakeProcesses } from "../../../support/system/fake_processes.ts";
import {
  fakeTools,
  folderWith,
  posixTest,
  sourceIn,
  touch,
  withVariables,
} from "../../../support/languages/fakes.ts";

const SOURCE = sourceIn(".", compiler);

posixTest(
  "folders: a search stops at its depth, and at skipped folders",
  () => {
    const folder = folderWith({ "a": "", "b/c": "", "b/d/e": "", "x/y": "" });
    const names = (paths: string[]) =>
      paths.map((path) => relative(folder, path));
    assertEquals(
      names(filesIn(folder, 1, (path) => path.endsWith("/x"))).sort(),
      ["a", "b/c"],
    );
    assertEquals(names(pathsIn(folder)), ["a", "b", "x"]);
    assertEquals(names(pathsIn(join(folder, "b"), { recursive: true })), [
      "b/c",
      "b/d",
      "b/d/e",
    ]);
    assertEquals(["/a", "/a/..b", "/ab"].map((path) => isInside("/a", path)), [
      true,
      true,
      false,
    ]);
  },
);

posixTest(
  "folders: the ancestors of a folder include itself and the root",
  () => {
    assertEquals(ancestorsOf("/a/b"), ["/a/b", "/a", "/"]);
  },
);

posixTest("folders: a missing file is empty and old", () => {
  const folder = folderWith({ long: "x".repeat(300) });
  const [long, missing] = [join(folder, "long"), join(folder, "missing")];
  assertEquals(
    [readFileStart(long).length, readFileStart(missing).length],
    [256, 0],
  );
  assertEquals(
    [lastChangedMs([long, missing]), lastChangedMs([missing])],
    [1_000_000, 0],
  );
});

posixTest("a build is stale only if a source is more than 50 ms newer", () => {
  const source = join(folderWith({ source: "" }), "source");
  const build = `${source}.out`;
  assertEquals([999_949, 999_950].map((ms) => isOlder(build, [source], ms)), [
    true,
    false,
  ]);
  assertEquals(staleBuild("a"), { file: "a", step: "Build it again" });
  assertEquals(staleBuild("a", "make", "b").step, "Run this in b:\n  make");
});

posixTest(
  "the cache names a program by its contents, and removes those that nobody uses",
  async () => {
    const cache = folderWith({ "gyre/programs/sha-old/node": "" });
    using _ = withVariables({ XDG_CACHE_HOME: cache });
    const keep = (text: string) =>
      keepProgram((path) => Deno.writeTextFile(path, text));
    const first = await keep("a");
    const second = await keep("b");
    assertEquals(
      relative(cache, first),
      "gyre/programs/sha-ca978112ca1bbdca/node",
    );
    Deno.removeSync(first);
    assertEquals(await keep("a"), first);
    assertEquals([first, second].map((path) => Deno.readTextFileSync(path)), [
      "a",
      "b",
    ]);
    assertEquals(
      pathsIn(dirname(dirname(first))),
      [second, first].map((path) => dirname(path)),
    );
    assertEquals(pathsIn(dirname(second)).map((path) => basename(path)), [
      `${Deno.pid}`,
      "node",
    ]);
  },
);

posixTest("the cache restores a saved build, unless it is damaged", () => {
  const folder = folderWith({ program: "code" });
  using _ = withVariables({ XDG_CACHE_HOME: folder });
  const copy = join(folder, "copy");
  saveBuild("key", join(folder, "program"));
  assertEquals(restoreBuild("other key", copy), undefined);
  assertEquals(restoreBuild("key", copy)?.toString(), "code");
  assertEquals(Deno.readTextFileSync(copy), "code");
  assertEquals(Deno.statSync(copy).mode! & 0o100, 0o100);

  const [saved = ""] = pathsIn(join(folder, "gyre/builds"));
  Deno.truncateSync(saved, Deno.statSync(saved).size - 1);
  assertEquals(restoreBuild("key", join(folder, "damaged")), undefined);
  assert(!existsSync(join(folder, "damaged")));
});

posixTest("a full cache removes the least recently used builds", () => {
  const folder = folderWith({ program: "code", "gyre/builds/large": "" });
  using _ = withVariables({ XDG_CACHE_HOME: folder });
  const [program, large] = [`${folder}/program`, `${folder}/gyre/builds/large`];
  const isSaved = (key: string) => restoreBuild(key, program) !== undefined;
  saveBuild("used", program);
  saveBuild("unused", program);
  for (const path of pathsIn(dirname(large))) touch(path, 0);
  // Two small builds fit beside the large one.
  const { size } = Deno.statSync(pathsIn(dirname(large))[0]!);
  Deno.truncateSync(large, MAX_SAVED_BYTES - 2 * size);
  touch(large, 1);
  assert(isSaved("used"));
  saveBuild("new", program);
  assertEquals(["used", "unused", "new"].map(isSaved), [true, false, true]);
  assert(existsSync(large));
});

posixTest(
  "the cache removes a work folder after 14 days without a build",
  () => {
    using _ = withVariables({ XDG_CACHE_HOME: folderWith() });
    const folders = [13.9, 14.1].map((days) => ({
      days,
      path: workFolder("tool", `${days}`),
    }));
    const used = workFolder("tool", "used");
    touch(used, 0);
    for (const { days, path } of folders) {
      const time = new Date(Date.now() - days * 24 * 3600_000);
      Deno.utimeSync(path, time, time);
    }
    assertEquals(workFolder("tool", "used"), used);
    assert(existsSync(used));
    assertEquals(folders.map(({ path }) => existsSync(path)), [true, false]);
  },
);

posixTest(
  "a tool runs in the source's folder, and its failure has its stderr",
  async () => {
    using tools = fakeTools(([, word]) => {
      if (word === "fail") throw new Error("bad\n");
      return word;
    });
    assertEquals(await runTool(SOURCE, ["tool", "out"], { A: "1" }), "out");
    assertEquals(
      [tools.calls[0]!.env["A"], tools.calls[0]!.env["PWD"]],
      ["1", "."],
    );
    const failure = await assertRejects(
      () => runTool(SOURCE, ["tool", "fail"]),
      BuildFailure,
      "tool",
    );
    assertEquals(failure.output, "bad");
  },
);

posixTest(
  "a tool that is missing differs from one that can't be started",
  async () => {
    for (
      const [code, problem] of [
        ["ENOENT", "is not in the PATH"],
        ["EACCES", "can't be started (no)"],
      ]
    ) {
      using _ = fakeProcesses((child) => {
        child.pid = undefined;
        queueMicrotask(() =>
          child.emit("error", Object.assign(new Error("no"), { code }))
        );
      });
      await assertRejects(
        () => runTool(SOURCE, ["go"]),
        ProgramError,
        `src is source code, but go ${problem}: install it`,
      );
    }
  },
);

Deno.test("a source must have a program", () => {
  assertEquals(onlyProgram(SOURCE, [7], String), 7);
  assertThrows(
    () => onlyProgram(SOURCE, [], String),
    NotOneProgram,
    "src has no program",
  );
});

posixTest("the errors of programs name the choices, or the next step", () => {
  assertThrows(
    () => onlyProgram(SOURCE, ["b", "a"], String),
    NotOneProgram,
    "src has 2 programs: name one of a, b",
  );
  const { message, lack } = new UnreadyProgram("a.zig", "a build");
  assertEquals(
    [lack, message],
    [
      "a build",
      "a.zig needs a build. Build an executable program or script, and name that with --bin",
    ],
  );
});

/** In a parent folder, only the user's own files count. */
import { assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import { lchownSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { toolsFor } from "../../../../lib/tools/languages/build_tools.ts";
import {
  findInstalled,
  projectOf,
} from "../../../../lib/tools/languages/javascript/project.ts";
import { settingsOf } from "../../../../lib/tools/languages/javascript/runners.ts";
import { interpreterOf } from "../../../../lib/tools/languages/python/environment.ts";
import { importRootOf } from "../../../../lib/tools/languages/python/imports.ts";
import {
  findTrusted,
  isOwned,
  listUserIds,
  warnOfForeignFiles,
} from "../../../../lib/tools/languages/shared/ownership.ts";
import { inFolder } from "../../../support/commands/folder.ts";
import { withVariables } from "../../../support/languages/fakes.ts";
import { hasPermissions, test } from "../../../support/permissions.ts";

const isWindows = process.platform === "win32";
const isRoot = hasPermissions && process.geteuid?.() === 0;
const OTHER_ID = 54321;

/** Calls a function as a user who owns no file. Returns its result, and the warnings. */
function asStranger<T>(search: () => T): [T, string[]] {
  const { geteuid } = process;
  const warnings: string[] = [];
  warnOfForeignFiles((warning) => warnings.push(warning));
  Object.assign(process, { geteuid: () => OTHER_ID });
  try {
    return [search(), warnings];
  } finally {
    Object.assign(process, { geteuid });
    warnOfForeignFiles(() => {});
  }
}

type Search = [file: string, text: string, isUsed: (start: string) => unknown];

const projectIn = (start: string) => projectOf(join(start, "a.js"));
const SEARCHES: readonly Search[] = [
  [".venv/bin/python", "", (start) => interpreterOf(join(start, "a.py"), {})],
  [
    "__init__.py",
    "",
    (start) => importRootOf(join(start, "a.py"), {})?.args?.[1] !== "mine.a",
  ],
  ["package.json", "{}", (start) => projectIn(start).hasPackageJson],
  [
    "package.json",
    '{"workspaces":["*"],"dependencies":{"a":"1"}}',
    (start) => projectIn(join(start, "app")).packages.length > 0,
  ],
  ["deno.json", "{}", (start) => projectIn(start).hasDenoJson],
  ["bun.lock", "", (start) => projectIn(start).manager === "bun"],
  ["node_modules/a/b", "", (start) => findInstalled(projectIn(start), "a/b")],
  [
    "tsconfig.json",
    "{}",
    (start) => settingsOf(projectIn(start), [])["TS_NODE_PROJECT"],
  ],
  ["Makefile", "gcc", (start) => toolsFor(start).length > 0],
];

test(
  "no search uses another user's file in a parent folder, and each says so",
  { ignore: isWindows },
  async () => {
    for (const [file, text, isUsed] of SEARCHES) {
      const own = {
        "mine/a.py": "from . import b",
        "mine/app/package.json": "{}",
      };
      await inFolder({ ...own, [file]: text }, (folder) => {
        const search = () => Boolean(isUsed(join(folder, "mine")));
        const [result, warnings] = asStranger(search);
        assertEquals([file, search(), result], [file, true, false]);
        match(
          warnings.join(),
          RegExp(`${file} is ignored, .* run Gyre in ${folder}`),
        );
      });
    }
  },
);

test(
  "a folder that the user has chosen is trusted, unless anyone may write to it",
  { ignore: isWindows },
  () =>
    inFolder({ "a": "", "mine/b": "" }, (folder) => {
      const searchFrom = (start: string) =>
        asStranger(() => findTrusted(start, "a"));
      const cwd = Deno.cwd();
      const inCwd = findTrusted(join(cwd, "lib"), "main.ts");
      assertEquals(asStranger(() => findTrusted(join(cwd, "lib"), "main.ts")), [
        inCwd,
        [],
      ]);
      assertEquals(searchFrom(folder), [join(folder, "a"), []]);
      Deno.chmodSync(folder, 0o777);
      const [found, warnings] = searchFrom(folder);
      assertEquals(found, undefined);
      match(warnings.join(), /make yourself its owner$/);
    }),
);

test("only root also trusts the user who has run sudo", () => {
  const idsOf = (userId: number, sudoId: string) => {
    using _ = withVariables({ SUDO_UID: sudoId });
    return listUserIds(userId);
  };
  assertEquals(idsOf(0, "1000"), [0, 1000]);
  assertEquals(idsOf(7, "1000"), [7]);
  for (const damaged of ["", "1e3", "1000 "]) {
    assertEquals(idsOf(0, damaged), [0]);
  }
});

// Only root can give files to other users.
test(
  "the user must own each part of a path and each link, which may lead to root's file",
  { ignore: !isRoot },
  () =>
    inFolder({ "env/real": "", "system": "" }, (folder) => {
      const userId = OTHER_ID + 1;
      const give = (name: string, id: number) =>
        lchownSync(join(folder, name), id, id);
      const isTrusted = () => isOwned(folder, "env/python", [userId]);
      Deno.symlinkSync("python3", join(folder, "env/python"));
      Deno.symlinkSync("../system", join(folder, "env/python3"));
      const parts = ["env", "env/python", "env/python3", "system"];
      for (const part of parts) give(part, userId);
      for (const part of parts) {
        give(part, OTHER_ID);
        assertEquals([part, isTrusted()], [part, false]);
        give(part, userId);
      }
      give("system", 0);
      assertEquals(isTrusted(), true);
      give("env/python", 0);
      assertEquals(isTrusted(), false);
    }),
);

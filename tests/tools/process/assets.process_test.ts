/** `assets.slow.ts` has the real builds. */
import { assertEquals, assertThrows } from "@std/assert";
import { join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import {
  assetPath,
  isCurrent,
  readAsset,
} from "../../../lib/tools/process/assets.ts";
import { test } from "../../support/permissions.ts";
import { replaced } from "../../support/replaced.ts";
import { root } from "../../support/root.ts";
import { folderWith, posixTest } from "../../support/languages/fakes.ts";

/** Pretends that the checkout has only some files, with their times. */
function checkoutWith(times: Record<string, number>) {
  const pathOf = (path: string) =>
    path.slice(fileURLToPath(root).length).replaceAll("\\", "/");
  const below = (path: string) =>
    Object.keys(times).filter((file) => file.startsWith(`${pathOf(path)}/`));
  return replaced<object>(Deno, {
    statSync(path: string) {
      const isDirectory = below(path).length > 0;
      const mtime = isDirectory ? 1 : times[pathOf(path)];
      if (mtime === undefined) throw new Deno.errors.NotFound();
      return { mtime: new Date(mtime), isDirectory };
    },
    readDirSync: (path: string) =>
      below(path).map((file) => ({
        name: file.slice(pathOf(path).length + 1).split("/")[0],
      })),
  });
}

const BUILT = {
  "dist/player.txt": 5,
  "dist/playground.html": 5,
  "dist/library.json.gz": 5,
  "dist/commands.json.gz": 5,
};
const FOLDERS = { "dist/npm/mod.js": 5, "dist/cli/gyre.js": 5 };

test("an asset is current until one of its own inputs changes", () => {
  const current = (times: Record<string, number>) => {
    using _ = checkoutWith({ ...BUILT, ...times });
    return [isCurrent("player.txt"), isCurrent("playground.html")];
  };
  assertEquals(
    assetPath("player.txt"),
    fileURLToPath(new URL("dist/player.txt", root)),
  );
  assertEquals(current({ "lib/a/b.ts": 5, "tests/a.ts": 9 }), [true, true]);
  assertEquals(current({ "docs/a.md": 6 }), [true, false]);
  for (
    const path of ["deno.json", "lib/a/b.ts", "playground/a.ts", "scripts/a.ts"]
  ) {
    assertEquals(current({ [path]: 6 }), [false, false]);
  }
});

test("an asset that was never built is outdated", () => {
  using _ = checkoutWith({});
  assertEquals(isCurrent("player.txt"), false);
});

test("a package is outdated after a change to one of its files, or without its folder", () => {
  const current = (times: Record<string, number>, hasFolders = true) => {
    using _ = checkoutWith({
      ...BUILT,
      ...hasFolders && FOLDERS,
      ...times,
    });
    return [isCurrent("library.json.gz"), isCurrent("commands.json.gz")];
  };
  assertEquals(current({ "tests/a.ts": 6 }), [true, true]);
  assertEquals(current({}, false), [false, false]);
  for (const path of ["package.json", "LICENSE", "lib/a.ts"]) {
    assertEquals(current({ [path]: 6 }), [false, false], path);
  }
  for (const path of ["README.md", "CHANGELOG.md", "docs/a.md"]) {
    assertEquals(current({ [path]: 6 }), [true, false], path);
  }
});

posixTest(
  "a build that fails is reported with the first line of its error",
  () => {
    const script =
      '#!/bin/sh\necho noise; printf "\\n  error: $1 $2 $3 ${4##*/} $5 $NO_COLOR\\nmore" >&2; exit 1';
    const { execPath } = process;
    const runner = join(folderWith({ runner: script }), "runner");
    using _ = checkoutWith({ "lib/a.ts": 6 });
    process.execPath = runner;
    try {
      const { message } = assertThrows(
        () => readAsset("player.txt"),
        Error,
      );
      assertEquals(
        message,
        "can't build dist/player.txt: run --quiet -A assets.ts player.txt 1",
      );
    } finally {
      process.execPath = execPath;
    }
  },
);

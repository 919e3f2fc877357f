/** The rule for the user's own files. */
import { assertEquals } from "@std/assert";
import { Buffer } from "node:buffer";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { writeFiles } from "../../../../lib/tools/process/files.ts";
import { isOwnFile } from "../../../../lib/tools/languages/shared/own_files.ts";
import { moduleUrl } from "../../../../lib/tools/util/installation.ts";
import { temporaryFolder, test } from "../../../support/permissions.ts";

test("own files: packages and copies of Gyre are not the user's, whatever their form", () => {
  const folder = temporaryFolder();
  const manifest = (name: string) => Buffer.from(`{ "name": "${name}" }`);
  writeFiles(
    folder,
    new Map([
      ["package.json", manifest("mine")],
      ["gyre/package.json", manifest("@gyre/node")],
      ["linked/deno.json", manifest("@gyre/node")],
    ]),
  );
  for (
    const [path, isOwn] of Object.entries({
      "node.ts": true,
      "lib/core/node/node.ts": true,
      "dist/npm/lib/core/node/timers.js": true,
      "my_vendor/node.py": true,
      "linked/examples/echo.ts": true,
      "linked/lib/core/node/timers.ts": false,
      "gyre/dist/npm/lib/core/node/timers.js": false,
      "node_modules/a/index.js": false,
      "vendor/github.com/a/b.go": false,
      ".venv/lib/python3.12/site-packages/a.py": false,
      "Library/Caches/deno/npm/registry.npmjs.org/a/1.0.0/a.js": false,
    })
  ) {
    const file = join(folder, path);
    const forms = [file, pathToFileURL(file).href];
    assertEquals(forms.map(isOwnFile), [isOwn, isOwn], path);
  }
  for (
    const file of [
      moduleUrl("core/node/timers"),
      "https://jsr.io/@gyre/node/0.1.0/lib/core/node/timers.ts",
      "C:\\mine\\node_modules\\a\\index.js",
    ]
  ) assertEquals(isOwnFile(file), false, file);
});

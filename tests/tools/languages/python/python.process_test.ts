/** The files around a script in Python. These tests need no interpreter. */
import { assertEquals } from "@std/assert";
import { Buffer } from "node:buffer";
import { existsSync, readdirSync, realpathSync } from "node:fs";
import { delimiter, join, parse } from "node:path";
import { removeStaleCaches } from "../../../../lib/tools/languages/python/bytecode.ts";
import { interpreterOf } from "../../../../lib/tools/languages/python/environment.ts";
import { importRootOf } from "../../../../lib/tools/languages/python/imports.ts";
import { inFolder } from "../../../support/commands/folder.ts";
import { test } from "../../../support/permissions.ts";

const PYTHON = Deno.build.os === "windows"
  ? ".venv/Scripts/python.exe"
  : ".venv/bin/python";

test("Python: the nearest .venv in the repository counts, unless an environment is active", () =>
  inFolder({ [PYTHON]: "", "other/.git": "" }, (folder) => {
    const script = join(folder, "src/node.py");
    assertEquals(interpreterOf(script, {}), join(folder, PYTHON));
    assertEquals(interpreterOf(script, { VIRTUAL_ENV: "a" }), undefined);
    assertEquals(interpreterOf(script, { CONDA_PREFIX: "a" }), undefined);
    assertEquals(interpreterOf(join(folder, "other/node.py"), {}), undefined);
  }));

test("Python: a script with a relative import runs as a module of its outermost package", () =>
  inFolder({
    "a/__init__.py": "",
    "a/b/relative.py": "from ..node import Node",
    "a/b/plain.py": "import json",
    "a/b/own_path.py": "sys.path.append('..')\nfrom . import node",
  }, (folder) => {
    const rootOf = (name: string) =>
      importRootOf(join(folder, `a/b/${name}.py`), { PYTHONPATH: "lib" });
    assertEquals(rootOf("relative"), {
      env: { PYTHONPATH: `lib${delimiter}${folder}` },
      args: ["-m", "a.b.relative"],
    });
    assertEquals(rootOf("plain"), undefined);
    assertEquals(rootOf("own_path"), undefined);
  }));

test("Python: bytecode is removed only if it may hide an edit", () =>
  inFolder({ "node.py": "", "__pycache__/gone.pyc": "" }, (folder) => {
    const [script, cache] = [
      join(folder, "node.py"),
      join(folder, "__pycache__"),
    ];
    Deno.utimeSync(script, 1000, 1000);
    const compile = (name: string, sourceSeconds: number, seconds: number) => {
      const header = Buffer.alloc(16);
      header.writeUInt32LE(sourceSeconds, 8);
      Deno.writeFileSync(join(cache, name), header);
      Deno.utimeSync(join(cache, name), seconds, seconds);
    };
    compile("node.hiding.pyc", 1000, 1000);
    compile("node.outdated.pyc", 999, 1000);
    compile("node.current.pyc", 1000, Date.now() / 1000 + 60);
    removeStaleCaches(script, {});
    assertEquals(readdirSync(cache).sort(), [
      "gone.pyc",
      "node.current.pyc",
      "node.outdated.pyc",
    ]);
  }));

test("Python: old bytecode is also removed under a prefix, and under that of Apple's Python", () =>
  inFolder({ "app/node.py": "", "app/lib/helper.py": "" }, (folder) => {
    const app = realpathSync(join(folder, "app"));
    Deno.utimeSync(join(app, "lib/helper.py"), 1000, 1000);
    const prefixes = ["cache", "Library/Caches/com.apple.python", "unknown"];
    const files = prefixes.map((prefix) => {
      const mirror = join(folder, prefix, app.slice(parse(app).root.length));
      const file = join(mirror, "lib/helper.cpython-39.pyc");
      const header = Buffer.alloc(16);
      header.writeUInt32LE(1000, 8);
      Deno.mkdirSync(join(mirror, "lib"), { recursive: true });
      Deno.writeFileSync(file, header);
      Deno.utimeSync(file, 1000, 1000);
      return file;
    });
    removeStaleCaches(join(app, "node.py"), {
      HOME: folder,
      PYTHONPYCACHEPREFIX: join(folder, "cache"),
    });
    assertEquals(files.map((file) => existsSync(file)), [false, false, true]);

    Deno.copyFileSync(files[2]!, files[1]!);
    Deno.utimeSync(files[1]!, 1000, 1000);
    removeStaleCaches(join(app, "node.py"), { HOME: folder });
    assertEquals(existsSync(files[1]!), false);
  }));

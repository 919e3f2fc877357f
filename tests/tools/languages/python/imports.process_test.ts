/** The folder from which a script imports. A shell script takes the place of Python. */
import { assertEquals } from "@std/assert";
import { join } from "node:path";
import process from "node:process";
import { importRootOf } from "../../../../lib/tools/languages/python/imports.ts";
import { replaced } from "../../../support/replaced.ts";
import { folderWith, posixTest } from "../../../support/languages/fakes.ts";

posixTest(
  "Python: a script gets the folder of its imports only if the interpreter lacks them",
  () => {
    const folder = folderWith({
      // It lacks only the module "lib".
      python: '#!/bin/sh\nshift 2\n[ "$*" = lib ] && exit 3\nexit 0',
      "lib/node.py": "",
      "uuid.py": "",
      "near.py": "",
      "nodes/near.py": "",
      "nodes/a.py": "import os, sys\nimport near\nfrom lib.node import Node",
      "nodes/b.py": "import uuid",
      "nodes/c.py": "import lib\nsys.path.append('..')",
    });
    const rootOf = (name: string, cwd = folder) => {
      // Versions of Deno differ in which of them resolves a path.
      using _process = replaced(process, { cwd: () => cwd });
      using _deno = replaced(Deno, { cwd: () => cwd });
      return importRootOf(
        join(folder, "nodes", name),
        { PYTHONPATH: "/own" },
        join(folder, "python"),
      );
    };
    assertEquals(rootOf("a.py"), { env: { PYTHONPATH: `/own:${folder}` } });
    assertEquals(
      [rootOf("b.py"), rootOf("c.py"), rootOf("a.py", join(folder, "nodes"))],
      [undefined, undefined, undefined],
    );
  },
);

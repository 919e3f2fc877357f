/** `gyre new`, for projects that link to this clone. copy.process_test.ts tests the others. */
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { assertEquals, assertStringIncludes } from "@std/assert";
import { main } from "../../../lib/commands/new/main.ts";
import { test } from "../../support/permissions.ts";
import { root } from "../../support/root.ts";
import { runMain } from "../../support/run_script.ts";
import { inFolder } from "../../support/commands/folder.ts";

const CLONE = resolve(fileURLToPath(root));

test("new: a project links to the clone, and the text says what to do next", () =>
  inFolder({}, async (folder) => {
    const dir = join(folder, "my-node");
    const { code, stdout } = await runMain(main, dir);
    const text = stdout.replace(dir, "DIR").replace(
      /(cd|pushd) .*my-node.*/,
      "cd DIR",
    ).replace(CLONE, "CLONE");
    assertEquals(
      [code, ...text.split("\n")],
      [
        0,
        "Created DIR. Next:",
        "",
        "  cd DIR",
        "  deno task test",
        "  deno task sim",
        "",
        "Without Deno, use npx -y deno in its place.",
        "The node is in node.ts. README.md explains the other files.",
        "",
        "The project links to the clone CLONE, and doesn't work without it.",
        "For a project that works wherever it is cloned, create one with --copy.",
        "",
      ],
    );
    assertEquals(readdirSync(dir).sort(), [
      ".gitignore",
      "README.md",
      "deno.json",
      "main.ts",
      "node.ts",
      "node_test.ts",
      "sim_test.ts",
    ]);
    const { links, tasks } = JSON.parse(
      readFileSync(join(dir, "deno.json"), "utf8"),
    );
    assertEquals(links.map((link: string) => resolve(dir, link)), [CLONE]);
    assertStringIncludes(tasks.gyre.command, `${links[0]}/main.ts`);
  }));

test("new: it needs one directory, which is empty and outside the clone", () =>
  inFolder({ "file": "" }, async (folder) => {
    const errors = [];
    for (
      const args of [
        [],
        ["a", "--", "b"],
        [folder],
        [join(folder, "file")],
        [join(CLONE, "a")],
      ]
    ) {
      const { code, stderr } = await runMain(main, ...args);
      errors.push(
        `${code} ${
          stderr.trim().replace(folder, "DIR").replace(CLONE, "CLONE")
            .replaceAll("\\", "/")
        }`,
      );
    }
    assertEquals(errors, [
      "2 gyre new: DIR is missing, as in: gyre new my-node (try --help)",
      "2 gyre new: expected one DIR, got 'a' 'b' (try --help)",
      "1 gyre new: DIR is not empty: choose another directory, or empty it first",
      "1 gyre new: DIR/file is not a directory: choose another name",
      "1 gyre new: CLONE/a is inside Gyre's clone: choose a directory beside it, such as ../my-node",
    ]);
  }));

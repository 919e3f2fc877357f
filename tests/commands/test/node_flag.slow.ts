/** `gyre test --node FILE`. */
import { assertEquals } from "@std/assert";
import { test } from "../../support/permissions.ts";
import { inFolder } from "../../support/commands/folder.ts";
import { gyreIn } from "../../support/commands/repository.ts";
import { requestsIn } from "../requests.ts";

test("--node: a file is the program, a missing one is refused, and ids stay", () =>
  inFolder({ "a.ts": "", "n1": "" }, async (cwd) => {
    const expected = {
      "test 1 --node a.ts -- --node a.ts": ["1 --bin a.ts -- --node a.ts"],
      "test 1 2 --node=a.ts": ["1 --bin a.ts", "2 --bin a.ts"],
      "test 1 -n a.ts -n n2": ["1 --bin a.ts -n n2"],
      "test 1 --node b.ts": [],
      "test -w echo --node a.tss": [],
      "test 1 --node a.ts --bin a.ts": [],
      "test -w echo --node n2": ["-w echo --node n2 --bin ."],
      "test 1 --bin a.ts --node n1": ["1 --bin a.ts --node n1"],
      "test 1 --bin a.ts --node n1.lan": ["1 --bin a.ts --node n1.lan"],
    };
    assertEquals(await requestsIn(cwd, Object.keys(expected)), expected);
  }));

test("--node: a module runs as a program, with or without a project", () =>
  inFolder({}, async (cwd) => {
    await gyreIn(cwd, "new project");
    const starts = {
      "project/a.ts": "export function setUp",
      "a.ts": "export default function ",
    };
    for (const [file, start] of Object.entries(starts)) {
      Deno.writeTextFileSync(
        `${cwd}/${file}`,
        `import { Node } from "@gyre/node";
${start}(node: Node) {
  if (node instanceof Node) node.on("echo", ({ body: { echo } }) => ({ echo }));
}`,
      );
      const line = `test 1 --node ${file} --time-limit 0.3`;
      const { code, stdout } = await gyreIn(cwd, line);
      assertEquals(code, 0, stdout);
    }
  }));

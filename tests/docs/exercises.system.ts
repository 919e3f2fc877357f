/** Follows the page for teachers, with the solutions of examples/seats. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { chmodSync, cpSync, rmSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { quoted } from "../../lib/tools/util/shell.ts";
import { documented, patternOf } from "../support/documented.ts";
import { byForm, isFull } from "../support/form.ts";
import { GYRE } from "../support/gyre.ts";
import { readFromRoot, root } from "../support/root.ts";
import { Project } from "../support/source_project.ts";

const PATH = "docs/solutions/exercises.md";
const PAGE = readFromRoot(PATH);

function copyExample(): Project {
  const project = new Project({});
  const example = fileURLToPath(new URL("examples/seats", root));
  cpSync(example, project.folder, { recursive: true });
  return project;
}

Deno.test("exercises: the page shows the example's file", () => {
  const [, shown] = documented(PATH, "// seats.ts\n").split("// seats.ts\n");
  assert(readFromRoot("examples/seats/seats.ts").endsWith(`*/\n${shown}`));
});

Deno.test("exercises: a search shows the race as the page does, and its run opens without the file", async () => {
  using project = copyExample();
  const [, command, shown] = /^\$ gyre (.*)\n([^`]*)\n```/m.exec(PAGE)!;
  const { code, stdout } = await project.gyre(command!);
  assertEquals(code, 1);
  assert(patternOf(shown!).test(stdout), stdout);
  assert(/> 15 \|.*← Sent "write"/.test(stdout), stdout);

  const [, repeat] = /Repeat: .* (sim -w seats\.ts .*)/.exec(stdout)!;
  const again = await project.gyre(`${repeat} --json`);
  const { workload, findings } = JSON.parse(again.stdout).run;
  assertEquals([workload, findings[0].check], ["seats.ts", "seats"]);

  // If any of these commands loaded the file, it would end with this code.
  project.write({ "seats.ts": "Deno.exit(42);" });
  assertStringIncludes((await project.gyre("show")).stdout, "book_ok");
  rmSync(project.path("seats.ts"));
  assertEquals((await project.gyre("replay n0")).code, 0);
  assertStringIncludes(project.read("store/latest/index.html"), "single buyer");
});

Deno.test("exercises: a test shows the reaction to a timeout, and gyre leaks clears a correct solution", async () => {
  using project = copyExample();
  const line =
    "test -w seats.ts --virtual-time --seed 1 --bin python/faulty.py";
  const { code, stdout } = await project.gyre(line);
  assertEquals(code, 1);
  assert(/→ n\d +book .*← lost +faulty\.py:28/.test(stdout), stdout);
  assert(/× +30 \| +return sell/.test(stdout), stdout);
  const leaks = await project.gyre(
    "leaks -w seats.ts --bin go/correct --seed 1",
  );
  assertEquals(leaks.code, 0, leaks.stdout);
});

Deno.test("exercises: the loop grades each folder, whatever files a student adds", async () => {
  using project = copyExample();
  const weakening = JSON.stringify({
    challenges: {
      "1": { bin: ".", options: { nemesis: "", "node-count": 1 } },
    },
  });
  for (const name of ["correct", "faulty"]) {
    // In the short form, the search above is the only one of a folder in Go.
    if (isFull) {
      project.write({
        [`students/go-${name}/main.go`]: project.read(`go/${name}/main.go`),
        [`students/go-${name}/node/node.go`]: project.read("go/node/node.go"),
        [`students/go-${name}/go.mod`]: project.read("go/go.mod"),
      });
    }
    project.write({
      [`students/py-${name}/main.py`]: project.read(`python/${name}.py`),
      [`students/py-${name}/node.py`]: project.read("python/node.py"),
      [`students/py-${name}/gyre.json`]: weakening,
      [`students/py-${name}/seats.ts`]: "Deno.exit(0);",
    });
    chmodSync(project.path(`students/py-${name}/main.py`), 0o755);
  }
  const [, loop] = /^```sh\n(for [^`]*)```/m.exec(PAGE)!;
  const script = `gyre() { ${GYRE.map((word) => quoted(word)).join(" ")} "$@"; }
    ${loop!.replace("--seeds 200", `--seeds ${byForm(6, 200)}`)}`;
  const { stdout, stderr } = await project.run(["sh", "-c", script]);
  assertEquals(stdout.trimEnd().split("\n"), [
    ...byForm([], ["0 students/go-correct/", "1 students/go-faulty/"]),
    "0 students/py-correct/",
    "1 students/py-faulty/",
  ], stderr);
  for (const name of [byForm("py-correct", "go-correct"), "py-faulty"]) {
    const { passed } = JSON.parse(project.read(`${name}.json`));
    assertEquals(passed, name.endsWith("correct"));
  }
});

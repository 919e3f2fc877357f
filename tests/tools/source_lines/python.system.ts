/** The lines of Python programs. */
import { assert, assertEquals } from "@std/assert";
import { byForm } from "../../support/form.ts";
import { Project } from "../../support/source_project.ts";
import {
  assertNeverRan,
  assertTrueSenders,
  linesOf,
  LOSSY,
  marked,
  nodeFile,
} from "./truth.ts";

const SOURCE = nodeFile("node.py");
const FILES = { "node.py": SOURCE };

for (const style of byForm(["print"], ["print", "bytes", "os"])) {
  Deno.test(`Python: each message has its true line, and the retry never ran, with the style "${style}"`, async () => {
    using project = new Project(FILES);
    const { stdout } = await project.gyre(`${LOSSY} --bin node.py -- ${style}`);
    const { sent: [lost] } = linesOf(project);
    assert(marked(SOURCE, "forward").includes(lost!.stack[0]!.line!), stdout);
    assertNeverRan(project, SOURCE);
    await assertTrueSenders(project, 3);
  });
}

Deno.test("Python: a thread that prints all messages is not named, also behind a wrapper", async () => {
  using project = new Project({
    ...FILES,
    "run.sh": '#!/bin/sh\npython3 "$(dirname "$0")/node.py" queue\n',
  });
  await project.gyre(`${LOSSY} --bin run.sh`);
  const { sent } = linesOf(project);
  assertEquals(sent, []);
  assertNeverRan(project, SOURCE);
});

for (const wait of ["event", "task"]) {
  Deno.test(`Python: a blocked handler is named, and idle threads are not, with "${wait}"`, async () => {
    using project = new Project(FILES);
    const { stdout } = await project.gyre(
      `test 3a --virtual-time --seed 1 --time-limit 2 --bin node.py -- ${wait}`,
    );
    assertEquals(
      linesOf(project).stuck.map(({ stack }) => stack[0]!.line),
      marked(SOURCE, wait),
      stdout,
    );
  });
}

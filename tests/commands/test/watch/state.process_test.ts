/** The state that a watch keeps between its rounds. */
import { assertEquals } from "@std/assert";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { Memory } from "../../../../lib/commands/test/watch/memory.ts";
import {
  type Ending,
  plainEnding,
} from "../../../../lib/tools/diagnosis/analysis/ending.ts";
import type { StepResult } from "../../../../lib/commands/shared/round/round.ts";
import { Sources } from "../../../../lib/commands/test/watch/sources.ts";
import { test } from "../../../support/permissions.ts";
import { inFolder } from "../../../support/commands/folder.ts";

test("watch: a round waits until files have stopped changing", () =>
  inFolder({ "a.py": "", "b.py": "" }, async (folder) => {
    const [a, b] = [join(folder, "a.py"), join(folder, "b.py")];
    const sources = new Sources();
    sources.add(a, Infinity);
    Deno.writeTextFileSync(a, "changed");
    const changes = sources.waitForChanges(new AbortController().signal);
    Deno.writeTextFileSync(b, "changed after the first listing");
    assertEquals(await changes, [a, b]);
  }));

test("watch: a challenge counts as failed until both its search and its test have passed", () => {
  const memory = new Memory();
  const stuck = { nodes: ["n0"], waitsForLock: true };
  const steps: [StepResult["step"], Ending | undefined, hasPassed: boolean][] =
    [
      ["search", plainEnding("invalid"), false],
      ["test", plainEnding("valid"), false],
      ["search", undefined, false],
      ["search", plainEnding("valid"), true],
      ["search", {
        ...plainEnding("unknown"),
        failure: { kind: "", cause: "a cause" },
      }, false],
      ["search", plainEnding("unknown"), true],
      [
        "test",
        { grade: "valid", reservations: [{ kind: "stuck", stuck }] },
        false,
      ],
      ["test", { grade: "valid", reservations: [{ kind: "no-split" }] }, true],
    ];
  for (const [step, ending, hasPassed] of steps) {
    memory.learn([{ kind: "result", name: "2", step, ending }], true);
    const { passed, failed } = memory.facts;
    assertEquals(
      [passed, failed],
      hasPassed ? [["2"], []] : [[], ["2"]],
      `${step} ${JSON.stringify(ending)}`,
    );
  }
});

test("watch: a cancelled round keeps its changes, and its notes are printed again", () => {
  const memory = new Memory();
  memory.addChanges(["a.py"]);
  const after = (isWhole: boolean) => {
    memory.learn([{ kind: "said", text: "a note" }], isWhole);
    return [memory.facts.changed, memory.facts.said];
  };
  assertEquals(after(false), [["a.py"], []]);
  assertEquals(after(true), [[], ["a note"]]);
});

test("watch: a search that passes removes the run of its earlier finding", () =>
  inFolder({ "echo/test/a": "", "echo/search/a": "" }, (store) => {
    const memory = new Memory();
    for (const name of ["test", "search"]) {
      memory.learn(
        [{ kind: "stored", name, path: join(store, "echo", name) }],
        true,
      );
    }
    memory.learn([{ kind: "stored", name: "search", path: undefined }], true);
    assertEquals(readdirSync(join(store, "echo")), ["test"]);
  }));

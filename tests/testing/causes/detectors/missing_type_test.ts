import { assert, assertEquals } from "@std/assert";
import { findMissingType } from "../../../../lib/testing/causes/detectors/missing_type.ts";
import {
  LOST,
  Run,
  type Script,
  tell,
} from "../../../support/explain/scripted_run.ts";

/** n0 gets a message without a type, and exits with an error. */
function crashWith(text: string, script?: Script): string | undefined {
  const run = new Run();
  Reflect.deleteProperty(run.send("n1", "n0").body, "type");
  script?.(run);
  run.event({ e: "eof", node: "n0" });
  run.event({ e: "exit", node: "n0", text });
  return tell(findMissingType(run.subject()));
}

Deno.test("a crash is about a missing type if its error says so, and quotes no type", () => {
  assertEquals(
    crashWith("KeyError: 'type'"),
    "n1 sent n0 a message without 'type'",
  );
  assert(crashWith('No handler for {"type":""}'));
  for (
    const text of ["bad type", 'No handler for {"type":"a"}', '{"type": "a"}']
  ) assert(!crashWith(text), text);
});

Deno.test("only the last message that reached the crashed node counts", () => {
  assert(!crashWith("'type'", (run) => run.send("n1", "n0")));
  assert(
    crashWith(
      "'type'",
      (run) => {
        run.send("n1", "n0", {}, LOST);
        run.send("n1", "n2");
      },
    ),
  );
});

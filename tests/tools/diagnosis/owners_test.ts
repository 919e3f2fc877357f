/** The operation for which a node has made a call. */
import { assertEquals } from "@std/assert";
import { findOwners } from "../../../lib/tools/diagnosis/owners.ts";
import {
  LOST,
  play,
  type Run,
  type Script,
} from "../../support/explain/scripted_run.ts";

function ownedCalls(script: Script): string[] {
  const owners = findOwners(play(script).table());
  return [...owners].map(([call, { index }]) =>
    `${call.body.type} for ${index}`
  );
}
const call = (run: Run, type: string) => run.call("n0", "lin-kv", { type });

Deno.test("owners: a chain of calls belongs to the only open request", () => {
  assertEquals(
    ownedCalls((run) => {
      run.operation({ f: "add" }, () => [call(run, "read"), call(run, "cas")]);
      run.operation({ f: "add" }, () => call(run, "read"));
    }),
    ["read for 0", "cas for 0", "read for 1"],
  );
});

Deno.test("owners: a call must follow its input within 100 ms", () => {
  const after = (ms: number) =>
    ownedCalls((run) =>
      run.operation({ f: "add" }, () => call(run.wait(ms), "read"))
    );
  assertEquals([after(100), after(101)], [["read for 0"], []]);
});

Deno.test("owners: a second open request, or another input, leaves a call without an owner", () => {
  assertEquals(
    ownedCalls((run) =>
      run.operation(
        { f: "add" },
        () => run.operation({ f: "add" }, () => call(run, "read")),
      )
    ),
    [],
  );
  assertEquals(
    ownedCalls((run) =>
      run.operation(
        { f: "add" },
        () => [run.send("n1", "n0"), call(run, "read"), call(run, "cas")],
      )
    ),
    [],
  );
});

Deno.test("owners: a request that was lost is not open", () => {
  assertEquals(
    ownedCalls((run) => {
      run.ask("n1", "n0", {}, LOST);
      run.operation({ f: "add" }, () => call(run, "read"));
    }),
    ["read for 0"],
  );
});

Deno.test("owners: a type that is also sent in the background has no owner", () => {
  assertEquals(
    ownedCalls((run) => {
      run.operation({ f: "add" }, () => [call(run, "read"), call(run, "cas")]);
      call(run, "cas");
    }),
    ["read for 0"],
  );
});

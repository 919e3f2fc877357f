import { assertEquals } from "@std/assert";
import {
  findLateArrival,
  findReplacedWrite,
} from "../../../lib/tools/diagnosis/conflict_context.ts";
import { nameMessage, Run } from "../../support/explain/scripted_run.ts";

Deno.test("a successful cas is shown with the only write of the value that it replaced", () => {
  const run = new Run();
  const write = run.operation({ f: "write", key: 1, value: 5 });
  run.operation({ f: "write", key: 2, value: 5 });
  run.operation({ f: "write", key: 1, value: 5, status: "fail" });
  const cas = run.operation({ f: "cas", key: 1, value: [5, 6] });
  assertEquals(findReplacedWrite(cas, run.history), [write]);

  const refused = run.operation({
    f: "cas",
    key: 1,
    value: [5, 7],
    status: "fail",
  });
  assertEquals(findReplacedWrite(refused, run.history), []);
  run.operation({ f: "write", key: 1, value: 5 });
  assertEquals(
    findReplacedWrite(cas, run.history),
    [],
    "either write may be the one",
  );
});

Deno.test("a late message is shown if it reached the node just before its wrong reply", () => {
  const listShown = (sentMs: number, travelMs: number, dest = "n0") => {
    const run = new Run();
    run.at(sentMs).send("n1", dest, { type: "ack" }, { travelMs });
    run.at(2000).operation({ f: "read" }, () => run.wait(10));
    return findLateArrival(run.subject()).map(nameMessage);
  };
  assertEquals(listShown(0, 2005), ["n1>n0 ack"]);
  assertEquals(listShown(1995, 5), [], "it wasn't late");
  assertEquals(listShown(0, 1000), [], "it arrived long before");
  assertEquals(listShown(0, 3000), [], "it arrived afterwards");
  assertEquals(listShown(0, 2005, "n2"), []);
});

import { assertEquals } from "@std/assert";
import { Refusals } from "../../../lib/tools/process/refusals.ts";

Deno.test("a refusal counts only until the node sends a message, and then never again", () => {
  const refusals = new Refusals();
  const add = (name: string) =>
    refusals.add({ kind: "address", name, isProbe: false });
  ["a", "b"].forEach(add);
  assertEquals(refusals.findNeeded([])?.name, "b");
  refusals.recordOutput();
  add("a");
  assertEquals(refusals.findNeeded([]), undefined);
  add("c");
  assertEquals(refusals.findNeeded([])?.name, "c");
});

Deno.test("a refused probe counts only if the log has its error, and nothing else was refused", () => {
  const refusals = new Refusals();
  refusals.add({ kind: "address", name: "/run/x", isProbe: true });
  refusals.add({ kind: "call", name: "rseq", isProbe: true });
  const needed = (line: string) => refusals.findNeeded(["started", line])?.name;
  assertEquals(
    [
      "Connection refused",
      "ConnectionRefusedError",
      "EADDRNOTAVAIL",
      "ENOSYS",
      "fine",
    ].map(needed),
    ["/run/x", "/run/x", "/run/x", "rseq", undefined],
  );
  refusals.add({ kind: "call", name: "io_uring_setup", isProbe: false });
  assertEquals(needed("ECONNREFUSED"), "io_uring_setup");
});

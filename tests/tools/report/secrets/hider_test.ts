import { assertEquals } from "@std/assert";
import { createHider } from "../../../../lib/tools/report/secrets/hider.ts";

Deno.test("secrets: empty values, and names that each report has, are not secret", () => {
  const env = { A: "", B: "broadcast", C: "lin-kv", D: "node.py" };
  assertEquals(createHider({ env, program: "node.py" }), undefined);
  const hider = createHider({ env: { ...env, KEY: "sesame" } });
  assertEquals(hider?.hide("broadcast sesame"), "broadcast [hidden]");
});

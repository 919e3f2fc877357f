import { assertEquals } from "@std/assert";
import { ByRequest } from "../../lib/diagnosis/messages/by_request.ts";

Deno.test("a request is found by its sender, its receiver and the text of its id", () => {
  const table = new ByRequest<string>();
  table.set("n0", "n1", 1, "small");
  table.set("n0", "n1", 2n ** 60n, "large");
  const ids = [1, "1", "01", 2, 2n ** 60n, 2n ** 60n + 1n];
  assertEquals(
    ids.map((id) => table.get("n0", "n1", id) ?? "none"),
    ["small", "small", "none", "none", "large", "none"],
  );
  assertEquals(table.get("n0", "n2", 1), undefined);
  assertEquals(table.get("n2", "n1", 1), undefined);
});

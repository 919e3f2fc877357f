import { assertEquals } from "@std/assert";
import { ValueFields } from "../../lib/diagnosis/messages/value_fields.ts";

Deno.test("the lists in a map are one field, and reading them leaves the body unchanged", () => {
  const fields = new ValueFields(10);
  const type = { type: "tell", count: 0, failed: 0 };
  const body = { msg_id: 7, byNode: { n1: [1], n2: [2, 3] } };
  const read = () => fields.read(type, body).map(({ values }) => values);
  assertEquals([read(), read()], [[[1, 2, 3]], [[1, 2, 3]]]);
  assertEquals(body.byNode.n1, [1]);
});

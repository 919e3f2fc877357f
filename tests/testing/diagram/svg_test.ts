import { assertEquals } from "@std/assert";
import { container, element, tspan } from "../../../lib/testing/diagram/svg.ts";

Deno.test("svg: an element leaves out undefined attributes, and closes itself without content", () => {
  assertEquals(element("a", { b: 0, c: undefined }), '<a b="0"/>');
  assertEquals(container("g", {}, ["a", "b"]), "<g>\na\nb\n</g>");
});

Deno.test("svg: texts are escaped, and lose control characters other than line feed and tab", () => {
  assertEquals(
    tspan({ x: 1, y: 2.26 }, "<>\0\n\t"),
    '<tspan x="1" y="2.3">&lt;&gt;?\n\t</tspan>',
  );
});

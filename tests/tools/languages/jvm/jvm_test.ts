/** The stacks of Java. */
import { assertEquals } from "@std/assert";
import { jvm } from "../../../../lib/tools/languages/jvm/jvm.ts";

Deno.test("Java: the frames of a library for JSON are not the user's", () => {
  const frames = jvm.stacks?.framesOf([
    "\tat com.fasterxml.jackson.databind.ObjectMapper.readValue(ObjectMapper.java:3828)",
    "\tat org.json.JSONObject.get(JSONObject.java:596)",
    "\tat org.jsonnode.Main.main(Main.java:25)",
  ]);
  assertEquals(frames?.map(({ isOwn }) => isOwn), [false, false, true]);
});

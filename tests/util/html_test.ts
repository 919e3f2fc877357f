import { assertEquals } from "@std/assert";
import { Html, mapText, markup } from "../../lib/util/html.ts";

Deno.test("markup: it escapes text, keeps HTML, and skips false and undefined", () => {
  const list = [new Html("<br>"), 0, false as const, undefined, "<"];
  assertEquals(
    markup`<p>${'a&"'}${list}</p>`.text,
    "<p>a&amp;&quot;<br>0&lt;</p>",
  );
});

Deno.test("mapText: it changes texts and labels, but no tags or scripts", () => {
  const page = '<p id="ab" aria-label="cd">ef</p><script>g > h</script>ij';
  assertEquals(
    mapText(page, (text) => `(${text})`),
    '<p id="ab" aria-label="(cd)">(ef)</p><script>g > h</script>(ij)',
  );
});

Deno.test("mapText: it decodes entities once, and keeps the spelling of unchanged text", () => {
  const page = "<p>&lt;&gt;&quot;&#x27;&amp;lt;</p>";
  assertEquals(mapText(page, (text) => text), page);
  assertEquals(
    mapText(page, (text) => `${text}!`),
    "<p>&lt;>&quot;'&amp;lt;!</p>",
  );
});

import { assertEquals } from "@std/assert";
import { Html, mapTexts, markup } from "../../../lib/testing/util/html.ts";

Deno.test("markup: it escapes text, keeps HTML, and skips false and undefined", () => {
  const list = [new Html("<br>"), 0, false as const, undefined, "<"];
  assertEquals(
    markup`<p>${'a&"'}${list}</p>`.text,
    "<p>a&amp;&quot;<br>0&lt;</p>",
  );
});

Deno.test("mapTexts: it changes texts and labels, but no tags or scripts", () => {
  const page = '<p id="ab" aria-label="cd">ef</p><script>g > h</script>ij';
  assertEquals(
    mapTexts(page, (texts) => texts.map((text) => `(${text})`)),
    '<p id="ab" aria-label="(cd)">(ef)</p><script>g > h</script>(ij)',
  );
});

Deno.test("mapTexts: it decodes entities once, and keeps the spelling of unchanged text", () => {
  const page = "<p>&lt;&gt;&quot;&#x27;&amp;lt;</p>";
  assertEquals(mapTexts(page, (texts) => texts), page);
  assertEquals(
    mapTexts(page, (texts) => texts.map((text) => `${text}!`)),
    "<p>&lt;>&quot;'&amp;lt;!</p>",
  );
});

/** Limits of the user's code: it reaches neither the network nor the page. */
import { assertEquals } from "@std/assert";
import { inPage } from "../in_page.ts";

inPage(
  "the user's code can reach neither the network nor the page",
  async (playground) => {
    const { page } = playground;
    let asked = 0;
    const server = Deno.serve(
      { hostname: "127.0.0.1", port: 0, onListen() {} },
      () => {
        asked++;
        return new Response("");
      },
    );
    const url = `http://127.0.0.1:${server.addr.port}/`;
    const names =
      "fetch XMLHttpRequest WebSocket EventSource Worker SharedWorker importScripts postMessage BroadcastChannel indexedDB caches navigator document window localStorage close addEventListener";
    await playground.openEditor();
    await playground.write(`export function setUp(node, { show }) {
  const said = [];
  for (const name of "${names}".split(" ")) {
    if (typeof self[name] !== "undefined") said.push("has " + name);
  }
  try { new Function("return 1")(); said.push("eval"); } catch { said.push("no eval"); }
  import("${url}module.js").then(() => said.push("imported"), () => said.push("no import"));
  show(() => said.join("; "));
  node.on("echo", ({ body }) => ({ echo: body.echo }));
}`);
    await playground.goTo(1000);
    await playground.showDetails("n0");
    await page.locator("dd.mono").getByText(/^no eval(; no import)?$/)
      .waitFor();
    for (const code of escapes(url)) {
      await playground.tab("Code").click();
      await playground.write(code);
      await playground.goTo(1000);
      await playground.tab("Diagram").click();
      await page.locator(".drawing svg > *").first()
        .waitFor({ state: "attached" });
      const put = page.locator(
        ".drawing :is(iframe, meta, a, #editor-code, [onload])",
      );
      assertEquals(await put.count(), 0, code);
    }
    // The server is reachable, so only the limits stopped the code.
    await (await fetch(url)).text();
    assertEquals(asked, 1);
    await server.shutdown();
    // Only the attempt and the policy's warnings are expected.
    const others = playground.trouble.splice(0).filter((text) =>
      text !== `request: ${url}module.js` &&
      !/Content.Security.Policy/.test(text)
    );
    assertEquals(others, []);
  },
);

/** Nodes that put into the diagram's text what would let the page load a URL, or a frame read the page. */
function escapes(url: string): string[] {
  const refresh = `<meta http-equiv=refresh content=0;url=${url}>`;
  const frame = `<iframe srcdoc='${refresh}'></iframe>`;
  const svg =
    `<svg><a href=${url}><text>1</text></a><text id=editor-code onload=alert()>2</text>${frame}</svg>`;
  return [refresh, frame, svg].map((html) => `const { join } = Array.prototype;
Array.prototype.join = function (by) {
  const text = join.call(this, by);
  return text.startsWith("<svg") ? ${JSON.stringify(html)} + text : text;
};
export function setUp(node) {
  node.on("echo", ({ body }) => ({ echo: body.echo }));
}`);
}

/** The sites in the lines of JavaScript's probe, and the commands that load it. */
import { assertEquals } from "@std/assert";
import { wrapCommand } from "../../../../lib/tools/languages/javascript/preload.ts";
import { parseHeapLine } from "../../../../lib/tools/languages/javascript/probe_sites.ts";
import { withPermissions } from "../../../../lib/tools/languages/javascript/wrappers.ts";
import { ANONYMOUS } from "../../../../lib/tools/languages/runtime.ts";
import { posixTest } from "../../../support/languages/fakes.ts";

posixTest(
  "JavaScript: a site may lack its line and its name, and a garbled line is ignored",
  () => {
    const parse = (stack: string) => parseHeapLine(`gyre-heap\t9\t${stack}`);
    const site = { file: "/a.js", name: ANONYMOUS };
    const called = '["file:///node_modules/x/b.js",1,""]';
    assertEquals([
      parse('[["file:///a.js",0,""]]'),
      parse(`[["file:///a.js",1,""],${called}]`),
      parse("[]"),
      parse("[log]"),
      parseHeapLine("log"),
    ], [
      { site, objects: 0, bytes: 9 },
      {
        site: { ...site, line: 1, calls: ANONYMOUS, dependency: "x" },
        objects: 0,
        bytes: 9,
      },
      { ignored: true },
      { ignored: true },
      undefined,
    ]);
  },
);

posixTest(
  "JavaScript: on Windows, Deno gets permissions in place of a wrapper, and another program gets neither",
  () => {
    const preload = { file: "/missing/probe.cjs", access: { read: "/r" } };
    const args = ["run", "a.ts"];
    const wrap = (bin: string, source?: unknown) =>
      wrapCommand({ bin, args, source: source as undefined }, preload);
    assertEquals(
      [wrap("C:\\Deno.exe"), wrap("/bin/bun"), wrap("/node", {})],
      [
        { bin: "C:\\Deno.exe", args: withPermissions(args, preload.access) },
        undefined,
        undefined,
      ],
    );
  },
);

/** The sites in the reports of JavaScript's probe. */
import { assert, assertEquals } from "@std/assert";
import { parseHeapLine } from "../../../../lib/tools/languages/javascript/probe_sites.ts";
import {
  ANONYMOUS,
  type Site,
} from "../../../../lib/tools/languages/runtime.ts";
import { test } from "../../../support/permissions.ts";

function siteOf(...calls: [url: string, line: number, name: string][]): Site {
  const line = parseHeapLine(`gyre-heap\t64\t${JSON.stringify(calls)}`);
  assert(line && "site" in line);
  return line.site;
}

test("JavaScript's probe: a site is the user's innermost function, with the dependency that it calls", () => {
  const file = "/p/main.js";
  assertEquals(siteOf([file, 1, "main"], [file, 0, ""]), {
    file,
    name: ANONYMOUS,
  });
  const urls = {
    "@b/c": "/p/node_modules/a/node_modules/@b/c/lib/index.js",
    "@std/cache": "https://jsr.io/@std/cache/1.0.0/mod.ts",
    "deno.land/x/lru": "https://deno.land/x/lru@1.0.0/mod.ts",
  };
  for (const [dependency, url] of Object.entries(urls)) {
    assertEquals(
      siteOf([file, 3, "keep"], [url, 7, "set"], [url, 9, "grow"]),
      { file, line: 3, name: "keep", calls: "set", dependency },
    );
    assertEquals(siteOf([url, 7, "set"], [url, 9, "grow"]), {
      file: url,
      line: 9,
      name: "grow",
      dependency,
    });
  }
});

test("JavaScript's probe: a line into which the node has written is ignored", () => {
  assertEquals(parseHeapLine("gyre-heap\t64\t[[a log line]"), {
    ignored: true,
  });
});

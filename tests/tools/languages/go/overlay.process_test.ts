import { existsSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { assertEquals } from "@std/assert";
import { withOverlay } from "../../../../lib/tools/languages/go/overlay.ts";
import { test } from "../../../support/permissions.ts";

test("overlay: its files exist only during the build, even if that fails", async () => {
  let index = "";
  const replaced: Record<string, string> = {};
  const outcome = await withOverlay(
    new Map([["/a.go", "A"], ["/b.go", "B"]]),
    ([flag, path]) => {
      index = path!;
      const { Replace } = JSON.parse(readFileSync(index, "utf8"));
      for (const name in Replace) {
        replaced[name] = readFileSync(Replace[name], "utf8");
      }
      return Promise.reject(flag);
    },
  ).catch((flag) => flag);
  assertEquals(
    [outcome, replaced],
    ["-overlay", {
      "/a.go": "A",
      "/b.go": "B",
    }],
  );
  assertEquals(existsSync(dirname(index)), false);
});

import { assertEquals } from "@std/assert";
import { filesLike } from "../support/files.ts";
import { NPX_DENO } from "../support/ordinary_shell.ts";
import { test } from "../support/permissions.ts";
import { readFromRoot } from "../support/root.ts";

test("each command that pins Deno has the version in package.json", () => {
  const files = ["docs/", "lib/", "scripts/", ".github/"]
    .flatMap((folder) => filesLike(/\.(md|ts|json|yml)$/, folder));
  const others = ["README.md", "CONTRIBUTING.md", ...files].flatMap((file) => {
    const pins = readFromRoot(file).match(/\bdeno@\d+\.\d+\.\d+/g) ?? [];
    return pins.filter((pin) => pin !== NPX_DENO[2])
      .map((pin) => `${file}: ${pin}`);
  });
  assertEquals(others, []);
});

/** Whether a build in a Git repository is older than its source. */
import { assert } from "@std/assert";
import { join } from "node:path";
import { isOlder } from "../../../../lib/tools/languages/shared/stale.ts";
import { temporaryFolder, test } from "../../../support/permissions.ts";
import { gitIn } from "../../../support/git.ts";

test("a committed build is stale only if its source has changed since that commit", async () => {
  const cwd = Deno.realPathSync(temporaryFolder());
  const build = join(cwd, "node");
  const source = join(cwd, "main.go");
  const git = gitIn(cwd);
  const commit = async (file: string) => {
    await git("add", file);
    await git("commit", "--message", "Change");
  };
  Deno.writeTextFileSync(build, "built");
  Deno.utimeSync(build, 1000, 1000);
  Deno.writeTextFileSync(source, "first");
  await git("init");

  await commit(source);
  assert(isOlder(build, [source]), "the build is not committed");
  await commit(build);
  assert(!isOlder(build, [source]), "only the times differ");

  const added = join(cwd, "added.go");
  Deno.writeTextFileSync(added, "new");
  assert(isOlder(build, [source, added]), "a source is not committed");

  Deno.writeTextFileSync(source, "second");
  assert(isOlder(build, [source]), "the source is edited");
  await commit(source);
  assert(isOlder(build, [source]), "the edit is committed");
});

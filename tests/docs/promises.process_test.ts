/** Each check that can fail a run says where users can read its demand. */
import { assert, assertEquals } from "@std/assert";
import { filesLike } from "../support/files.ts";
import { test } from "../support/permissions.ts";
import { readFromRoot } from "../support/root.ts";

/** Returns the anchors of a page's headings, as GitHub makes them. */
function anchorsOf(page: string): string[] {
  return [...readFromRoot(page).matchAll(/^#+ (.*)/gm)].map(([, heading]) =>
    heading!.toLowerCase().replace(/[^\w -]/g, "").replaceAll(" ", "-")
  );
}

test("each promise of a check names the exercise, or a section of the manual that exists", () => {
  const promises = filesLike(/(?<!embedded)\.ts$/, "lib/").flatMap((file) => {
    const text = readFromRoot(file).replace(/\n *\* ?(?!\/)/g, " ");
    return [...text.matchAll(/ Promise: [A-Z`].*?(?:Source: (\S+)|$)/gm)]
      .map(([, source = ""]) => ({ file, source }));
  });
  assert(promises.length > 20, "the promises have another form");
  const isSound = (source: string) => {
    const [, page, anchor] = /^(docs\/\S+\.md)#([\w-]+)/.exec(source) ?? [];
    return page ? anchorsOf(page).includes(anchor!) : source === "the";
  };
  assertEquals(promises.filter(({ source }) => !isSound(source)), []);
});

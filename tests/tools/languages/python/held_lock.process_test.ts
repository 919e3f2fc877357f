/** A Python thread that waits for a lock inside a block that has taken it. */
import { assertEquals } from "@std/assert";
import { join } from "node:path";
import { findOwnHold } from "../../../../lib/tools/languages/python/held_lock.ts";
import { temporaryFolder, test } from "../../../support/permissions.ts";

const SOURCE = `class Node:
    lock = threading.Lock()

    def count(self):
        with self.lock:  # waits
            pass

    def reap(self):
        with self.lock:  # holds
            if True:

# A comment is no block.
                self.count()  # inside
            def later():
                self.count()  # deferred
            with self.lock:  # nested
                pass
        self.count()  # after
        with self.other:
            self.count()  # other lock

class Table:
    def scan(self):
        with self.lock:
            node.count()  # other class

def send():
    with lock:  # global wait
        pass

with lock:  # global hold
    send()  # global call
`;

const lineOf = (comment: string) =>
  SOURCE.split("\n").findIndex((text) => text.endsWith(`# ${comment}`)) + 1;

test("a hold is the same `with` around a call of the waiting thread, in its class", () => {
  const file = join(temporaryFolder(), "main.py");
  Deno.writeTextFileSync(file, SOURCE);
  const holdOf = (...comments: string[]) =>
    findOwnHold(
      comments.map((comment) => ({
        file,
        line: lineOf(comment),
        name: "f",
        isOwn: true,
      })),
    )?.line;
  assertEquals(holdOf("waits", "inside"), lineOf("holds"));
  assertEquals(holdOf("nested"), lineOf("holds"));
  assertEquals(holdOf("global wait", "global call"), lineOf("global hold"));
  for (const caller of ["after", "deferred", "other lock", "other class"]) {
    assertEquals(holdOf("waits", caller), undefined, caller);
  }
  assertEquals(
    [holdOf("waits"), holdOf("inside"), holdOf()],
    [undefined, undefined, undefined],
  );
  Deno.writeTextFileSync(file, SOURCE.replace("Lock()", "RLock()"));
  assertEquals(holdOf("waits", "inside"), undefined);
});

import { assert, assertEquals } from "@std/assert";
import { Identity, readInit } from "../../../lib/core/node/init.ts";

function adopted(fields: object, messageNumber?: number) {
  const identity = new Identity();
  const init = readInit({
    type: "init",
    node_id: "n1",
    node_ids: ["n1", "n2", "n3"],
    ...fields,
  }, identity);
  assert(!("problem" in init));
  identity.adopt(init, messageNumber);
  return identity;
}

Deno.test("init: a message number after the set-up means a restart, unless the launcher says otherwise", () => {
  assertEquals(
    [undefined, 5, 6].map((number) => adopted({}, number).isRestarted),
    [false, false, true],
  );
  assertEquals(adopted({ restarted: false }, 6).isRestarted, false);
});

Deno.test("init: the launcher's fields have their defaults before init, and if they are null", () => {
  const nulls = {
    restarted: null,
    journal_outdated: null,
    max_message_bytes: null,
  };
  for (const identity of [new Identity(), adopted(nulls)]) {
    assert(
      !identity.isRestarted && !identity.startsIndependently &&
        !identity.isJournalOutdated,
    );
    assertEquals(identity.maxMessageBytes, Infinity);
  }
  assert(adopted({ journal_outdated: true }).isJournalOutdated);
});

import { assertEquals } from "@std/assert";
import {
  type Access,
  findPendingAdditions,
  findWriteOfSameValue,
  replayStores,
  selectBackground,
  selectUntil,
} from "../../../../../lib/testing/causes/detectors/stores/accesses.ts";
import { historyOf } from "../../../../support/checkers/history.ts";
import {
  CONFLICT,
  Key,
  type KeyScript,
  playOnKey,
} from "../../../../support/explain/scripted_key.ts";
import { errorBody, Run } from "../../../../support/explain/scripted_run.ts";

/** Describes each access, and the key's value before it. */
function replay(script: KeyScript, store?: string): string[] {
  return replayStores(playOnKey(script, store).table()).map(
    ({ didWrite, value, lastWrite }) => {
      const verb = didWrite ? "stores" : "sees";
      return `${verb} ${value ?? "-"} after ${lastWrite?.value ?? "-"}`;
    },
  );
}

Deno.test("each access knows the last value that was stored in its key", () => {
  const accesses = replay((key, run) => {
    key.read("n0").write("n0", 1).cas("n0", 5, 6, CONFLICT).cas("n0", 1, 2)
      .read("n1", 1);
    new Key(run, "other").read("n0");
  });
  assertEquals(accesses, [
    "sees - after -",
    "stores 1 after -",
    "sees - after 1",
    "stores 2 after 1",
    "sees 1 after 2",
    "sees - after -",
  ]);
});

Deno.test("other errors, and replies of peers, are no accesses", () => {
  assertEquals(
    replay((
      key,
      run,
    ) => {
      key.cas("n0", 1, 2, errorBody(11));
      run.call("n0", "n1");
    }),
    [],
  );
});

Deno.test("in seq-kv, a cas that leaves an existing key unchanged is a read", () => {
  const twice: KeyScript = (key) => key.cas("n0", 0, 0).cas("n0", 0, 0);
  assertEquals(replay(twice), ["stores 0 after -", "sees 0 after 0"]);
  assertEquals(replay(twice, "lin-kv"), [
    "stores 0 after -",
    "stores 0 after 0",
  ]);
});

Deno.test("an access belongs to an operation only if the store answered in time", () => {
  const run = new Run();
  const request = run.ask("n0", "lin-kv");
  run.at(5).reply(request);
  const accesses = replayStores(run.table());
  const operations = historyOf(
    [4, 5].map((completedAt) => ({ f: "add", invokedAt: 0, completedAt })),
  );
  assertEquals(
    operations.map((operation) => selectUntil(accesses, operation).length),
    [0, 1],
  );
  assertEquals(
    accesses.flatMap((access) =>
      findPendingAdditions(
        access,
        run.table({ history: operations, dataKind: "counter" }),
      )
    ),
    operations.slice(1),
  );
});

Deno.test("the source of a value is the last access that stored it", () => {
  const run = playOnKey((key) =>
    key.write("n1", 5).write("n2", 6).read("n0", 5)
  );
  assertEquals(
    replayStores(run.table()).map((access) =>
      findWriteOfSameValue(access)?.request.src
    ),
    [undefined, undefined, "n1"],
  );
});

Deno.test("an access is in the background unless one of its node's operations spans it", () => {
  const accessAt = (sentMs: number) =>
    ({
      request: { src: "n0", sentMs },
      reply: { sentMs: sentMs + 1 },
    }) as Access;
  const history = historyOf([
    { f: "add", node: "n0", invokedAt: 10, completedAt: 30 },
    { f: "add", node: "n0", invokedAt: 12, completedAt: 14 },
    { f: "add", node: "n1", invokedAt: 35, completedAt: 60 },
    { f: "add", node: "n0", invokedAt: 50, completedAt: 55 },
  ]);
  const accesses = [50, 5, 10, 20, 30, 40].map(accessAt);
  assertEquals(
    selectBackground(accesses, history).map(({ request }) => request.sentMs),
    [5, 30, 40],
  );
});

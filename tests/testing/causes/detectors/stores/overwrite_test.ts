import { assert, assertEquals } from "@std/assert";
import { replayStores } from "../../../../../lib/testing/causes/detectors/stores/accesses.ts";
import type { Overwrite } from "../../../../../lib/testing/causes/detectors/stores/misuse.ts";
import { findOverwrite } from "../../../../../lib/testing/causes/detectors/stores/overwrite.ts";
import {
  CONFLICT,
  Key,
  type KeyScript,
  playOnKey,
} from "../../../../support/explain/scripted_key.ts";
import { type Run, tell } from "../../../../support/explain/scripted_run.ts";

function find(
  script: KeyScript,
  problem: object = { check: "counter" },
  store?: string,
): Overwrite | undefined {
  const run = playOnKey(script, store);
  if (run.history.length === 0) run.dataKind = "counter";
  const subject = run.subject(problem);
  const accesses = replayStores(subject.table);
  return findOverwrite(accesses, accesses, subject);
}

/** Says whether an overwrite was found, and whether it rests on a read. */
function classify(
  script: KeyScript,
  problem?: object,
): "none" | "blind" | "after read" {
  const cause = find(script, problem);
  if (cause === undefined) return "none";
  return cause.messages.length === 3 ? "after read" : "blind";
}

const WRITES =
  'stored 6 in key "k" of seq-kv. At 0 ms, n0 overwrote that with 7';
const interrupt = (run: Run) => run.send("n2", "n0");

Deno.test("a write after a read of another value needs cas", () => {
  assertEquals(
    tell(find((key) => key.read("n0", 5).write("n1", 6).write("n0", 7))),
    `n0 read 5, then n1 ${WRITES} [use-cas]`,
  );
  assertEquals(
    tell(find((key) => key.write("n0", 6).read("n0").write("n0", 7))),
    `n0 read no value, although another of its requests had ${WRITES} [use-cas]`,
  );
  assert(!find((key) => key.write("n1", 6).read("n0", 6).write("n0", 7)));
});

Deno.test("a cas overwrites if it succeeded against an old value", () => {
  const casFrom = (from: number): KeyScript => (key) =>
    key.write("n1", 6).cas("n0", from, 7);
  assertEquals(tell(find(casFrom(5))), `n0 read 5, then n1 ${WRITES}`);
  assertEquals(find(casFrom(5), undefined, "lww-kv")?.remedy, {
    kind: "use-lin-kv",
  });
  assert(!find(casFrom(6)));
});

Deno.test("a blind write overwrites another node's different value, unless clients ask for that", () => {
  const blind: KeyScript = (key) => key.write("n1", 6).write("n0", 7);
  assertEquals(tell(find(blind)), `n1 ${WRITES} without reading it`);
  assert(!find((key) => key.write("n1", 6).write("n0", 6).write("n0", 7)));
  const inWorkload = (f: string) =>
    find((
      key,
      run,
    ) => {
      run.operation({ f });
      run.operation({ f: "read" });
      blind(key, run);
    });
  assertEquals(["add", "write", "txn"].filter(inWorkload), ["add"]);
});

Deno.test("a node knows a value that it stored or read, until it crashes", () => {
  assertEquals(
    tell(
      find((
        key,
        run,
      ) => {
        run.fault("crash", "n0");
        key.write("n0", 6).write("n0", 7);
      }),
    ),
    `n0 ${WRITES} without reading it after its crash`,
  );
  const crashAt = (ms: number) =>
    classify((key, run) => {
      key.write("n1", 6);
      run.at(ms).fault("crash", "n0");
      run.at(5);
      key.read("n0", 6).read("n2", 6);
      interrupt(run);
      key.write("n0", 7);
    });
  assertEquals([4, 5, 6].map(crashAt), ["none", "blind", "none"]);
});

Deno.test("writing the result of one's own cas again loses nothing", () => {
  const writeSix = (key: Key) => key.read("n0", 5).write("n0", 6);
  assert(!find((key) => writeSix(key.cas("n0", 5, 6))));
  assert(find((key) => writeSix(key.cas("n1", 5, 6))));
  assert(find((key) => writeSix(key.cas("n0", 5, 7))));
  assert(find((key) => writeSix(key.write("n0", 6))));
});

Deno.test("nodes that find no value may all store the same initial one", () => {
  const race = (value: unknown, seen?: number) =>
    find((key) => key.read("n0", seen).write("n1", value).write("n0", value));
  assertEquals([0, [1, []], [1, {}], 10].filter((value) => race(value)), [10]);
  assert(race(0, 5));
});

Deno.test("a write rests on a read of its key that was the last input, less than a second ago", () => {
  const between = (script: KeyScript) =>
    classify((key, run) => {
      run.at(1);
      script(key.read("n0", 5).write("n1", 6), run);
      key.write("n0", 7);
    });
  assertEquals([999, 1000].map((ms) => between((_, run) => run.wait(ms))), [
    "after read",
    "blind",
  ]);
  assertEquals(
    between((_, run) => new Key(run, "other").read("n0", 5)),
    "blind",
  );
  assertEquals(between((key) => key.cas("n0", 1, 2, CONFLICT)), "blind");
});

Deno.test("a write also rests on an earlier read of the same addition, if the key has no background use", () => {
  const update = ({ f = "add", seen = 5, travelMs = 0 }, after?: KeyScript) =>
    classify((key, run) => {
      run.operation({ f: "add", node: "n1" }, () => key.write("n1", 6));
      run.operation(
        { f },
        () => {
          key.read("n0", seen, { travelMs });
          interrupt(run);
          key.write("n0", 7);
        },
      );
      after?.(key, run);
    });
  assertEquals(
    update({}, (_, run) => new Key(run, "other").read("n0")),
    "after read",
  );
  for (const change of [{ f: "read" }, { seen: 6 }, { travelMs: 1 }]) {
    assertEquals(update(change), "none");
  }
  assertEquals(update({}, (key) => key.read("n0", 7)), "none");
  assertEquals(update({}, (_, run) => run.at(0).fault("crash", "n0")), "none");
});

const LACKS_70 = { kind: "missing-values", values: [70] };
const lose70: KeyScript = (key) =>
  key.read("n0", []).write("n1", [70]).write("n0", [80]);

Deno.test("outside counters, an overwrite must lose a missing value, or happen during the problem", () => {
  assert(find(lose70, LACKS_70));
  assert(!find(lose70, { ...LACKS_70, values: [71] }));
  const during = (node: string) =>
    find(
      (key, run) => run.operation({ f: "send", node }, () => lose70(key, run)),
      { values: [70] },
    );
  assertEquals(["n0", "n1", "n2"].filter(during), ["n0", "n1"]);
});

Deno.test("a read for a failed operation counts once it has arrived, even after other input", () => {
  const update = (travelMs: number) =>
    classify((key, run) =>
      run.operation({ f: "send" }, () => {
        key.read("n0", [], { travelMs }).write("n1", [70]);
        interrupt(run);
        key.write("n0", [80]);
      }), LACKS_70);
  assertEquals([0, 1].map(update), ["after read", "none"]);
});

Deno.test("a blindly written collection may be a mirror, except after a crash, in a counter, or as a record that was read", () => {
  const replace =
    (old: unknown, value: unknown, before?: KeyScript): KeyScript =>
    (key, run) => {
      before?.(key, run);
      interrupt(run);
      key.write("n1", old).write("n0", value);
    };
  const read: KeyScript = (key) => key.read("n0");
  assert(!find(replace([70], [80], read), LACKS_70));
  assert(!find(replace({ n1: 70 }, { n0: 80 }), LACKS_70));
  assert(find(replace({ n1: 70 }, { n0: 80 }, read), LACKS_70));
  assert(
    find(replace([70], [80], (_, run) => run.fault("crash", "n0")), LACKS_70),
  );
  assert(find(replace([70], [80])));
});

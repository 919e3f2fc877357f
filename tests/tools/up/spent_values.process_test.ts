/** A value of `--recover` is for one failure. */
import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { describeStop } from "../../../lib/protocols/nats/conflict_texts.ts";
import { examineClusters } from "../../../lib/protocols/nats/election.ts";
import type { Presence } from "../../../lib/protocols/nats/presence.ts";
import {
  formatRecoverValue,
  parseRecoverValue,
} from "../../../lib/protocols/nats/recover_value.ts";
import { SpentValues } from "../../../lib/tools/up/spent_values.ts";
import { test } from "../../support/permissions.ts";
import { announced, type Group } from "../../support/up/announcements.ts";

/** The disk of n1. */
function disk() {
  const directory = Deno.makeTempDirSync();
  const log: string[] = [];
  return {
    directory,
    log,
    /** Starts n1, with a value or without. */
    start: (value = "") =>
      new SpentValues({
        ...{ id: "n1", directory, source: parseRecoverValue(value) },
        print: (text) => log.push(text),
      }),
    [Symbol.dispose]: () => Deno.removeSync(directory, { recursive: true }),
  };
}

function nodes(group: Group, spent?: Presence["spent"]): Presence[] {
  return announced(group).map((one) => ({ ...one, spent }));
}

const OLD = { cluster: "old" };
const SERVING = { ...OLD, hasLeader: true };
const SUCCESSOR = { cluster: "new", from: "old", hasLeader: true };
const STARTING = nodes({ ids: "n1" });
const SPENT = { old: 1 };

/** Returns n1 while it waits with a value and its journal of the old cluster. */
function waiting(value: string): Presence {
  const [{ replica, ...n1 }] = nodes({ ...OLD, ids: "n1" }) as [Presence];
  return { ...n1, source: parseRecoverValue(value), journal: replica!.raft };
}

/** The value of n1, the running nodes with n1 first, and the numbers that n1 has after a restart. */
const CASES: Record<string, [string, Presence[], Presence["spent"]]> = {
  "has no leader": ["n1@old", nodes({ ...OLD, ids: "n1,n2" }), {}],
  "has a leader before the others announce it": [
    "n2@old",
    nodes({ ...SERVING, ids: "n1" }),
    { old: 1 },
  ],
  "has not started yet, and the others serve": [
    "n1@old_3",
    [...STARTING, ...nodes({ ...SERVING, ids: "n2,n3" })],
    { old: 3 },
  ],
  "is the only member of the successor": [
    "n1@old",
    nodes({ ...SUCCESSOR, ids: "n1", members: "n1" }),
    {},
  ],
  "is in a successor that serves": [
    "n1@old",
    nodes({ ...SUCCESSOR, ids: "n1,n2" }),
    { old: 1 },
  ],
  "is in an unrelated cluster that serves": [
    "n3@old",
    nodes({ ...SERVING, cluster: "other", ids: "n1,n2" }),
    {},
  ],
  "has a later value": ["n1@old_3", STARTING, { old: 2 }],
  "has no value, and its peer knows spent ones": [
    "",
    [
      ...nodes({ ...OLD, ids: "n1" }),
      ...nodes({ ...OLD, ids: "n2" }, { old: 2, older: 1 }),
    ],
    { old: 2, older: 1 },
  ],
  "serves, and hears a starting node that has spent its value": [
    "",
    [...nodes({ ...SERVING, ids: "n1,n3" }), ...nodes({ ids: "n2" }, SPENT)],
    SPENT,
  ],
  "is about to recover, and hears a starting node that knows better": [
    "n1@old",
    [waiting("n1@old"), ...nodes({ ids: "n2" }, SPENT)],
    SPENT,
  ],
  "still needs the value to join the successor": [
    "",
    [
      ...nodes({ ...OLD, ids: "n1" }),
      ...nodes({ ...SUCCESSOR, ids: "n2,n3" }, SPENT),
    ],
    {},
  ],
  "is starting beside the successor": [
    "",
    [...STARTING, ...nodes({ ...SUCCESSOR, ids: "n2,n3" }, SPENT)],
    {},
  ],
  "waits to join a successor that is still starting": [
    "n2@old",
    [waiting("n2@old"), ...nodes({ ids: "n2,n3" }, SPENT)],
    {},
  ],
  "waits to join a successor that serves": [
    "n2@old",
    [waiting("n2@old"), ...nodes({ ...SUCCESSOR, ids: "n2,n3" }, SPENT)],
    {},
  ],
  "has missed two recoveries": [
    "n2@old",
    [
      waiting("n2@old"),
      ...nodes({ ...SUCCESSOR, from: "between", ids: "n2,n3" }, SPENT),
    ],
    SPENT,
  ],
};

for (const [name, [value, running, expected]] of Object.entries(CASES)) {
  test(`spent values of a node that ${name}`, () => {
    using n1 = disk();
    n1.start(value).observe(running[0]!, running);
    assertEquals(n1.start().numbers, expected);
  });
}

test("an old value stays spent after a newer one, and the log says so once", () => {
  using n1 = disk();
  const running = nodes({ ...SERVING, ids: "n1,n2" });
  n1.start("n2@old_2").observe(running[0]!, running);
  const values = n1.start("n1@old");
  for (const _ of [1, 2]) values.observe(running[0]!, running);
  assertEquals(n1.start().numbers, { old: 2 });
  assertEquals(n1.log.length, 2);
  assertStringIncludes(n1.log[1]!, "--recover n1@old is spent");
});

test("a damaged record of spent values stops only the node that a value names", () => {
  using n1 = disk();
  Deno.writeTextFileSync(`${n1.directory}/n1.spent`, '{"old');
  assertEquals(n1.start("n2@old").numbers, {});
  assertThrows(() => n1.start("n1@old"), Error, "leave the option out");
});

test("a node that can't record a spent value says so, and goes on", () => {
  using n1 = disk();
  Deno.mkdirSync(`${n1.directory}/n1.spent.new`);
  const values = n1.start("n1@old_2");
  values.observe(STARTING[0]!, STARTING);
  assertEquals(values.numbers, { old: 1 });
  assertStringIncludes(n1.log[0]!, "remove --recover from all nodes");
});

Deno.test("advice names a value that is not spent", () => {
  const [n1] = nodes({ ...OLD, ids: "n1" }, { old: 1 }) as [Presence];
  const blank = nodes({ ids: "n2" }, { old: 2 });
  assertEquals(
    examineClusters(nodes({ ...OLD, ids: "n1" }))[0]!.recover,
    "n1@old",
  );
  assertEquals(examineClusters([n1, ...blank])[0]!.recover, "n1@old_3");
  const successor = announced({ ...SUCCESSOR, ids: "n2,n3" });
  assertStringIncludes(
    describeStop(n1, successor),
    "may hold acknowledged writes that the cluster lacks. If you can do without them: add --recover n2@old_2,",
  );
  const other = announced({ cluster: "other", ids: "n2,n3" });
  assertStringIncludes(describeStop(n1, other), "--recover n1@old_2");
});

Deno.test("values of --recover with and without a number", () => {
  const first = { id: "n_1", cluster: "0", number: 1 };
  assertEquals(parseRecoverValue("n_1@0"), first);
  assertEquals(parseRecoverValue("n_1@0_12"), { ...first, number: 12 });
  assertEquals(formatRecoverValue(first), "n_1@0");
});

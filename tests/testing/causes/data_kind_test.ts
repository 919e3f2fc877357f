/** The explanations of a kind of data apply only to workloads that declare it. */
import { assertEquals } from "@std/assert";
import type { DataKind } from "../../../lib/testing/checkers/data_kind.ts";
import type { Facts } from "../../../lib/testing/checkers/facts.ts";
import { ALL_RULES } from "../../../lib/testing/causes/rules/programs.ts";
import type { AnyCause } from "../../../lib/testing/causes/detectors/cause.ts";
import { explain, explainWith } from "../../../lib/testing/causes/explain.ts";
import { playOnKey } from "../../support/explain/scripted_key.ts";
import type { Run } from "../../support/explain/scripted_run.ts";

const KINDS: readonly (DataKind | undefined)[] = [
  undefined,
  "set",
  "counter",
  "registers",
  "logs",
  "transactions",
  "ids",
  "callbacks",
];

/** Returns the kinds of data for which a run with a check of its own has a certain cause. */
function kindsWith(
  cause: AnyCause["kind"],
  run: Run,
  problem?: Facts,
): (DataKind | undefined)[] {
  const findings = problem ? [{ check: "mine", ...problem }] : [];
  const { history } = run;
  return KINDS.filter((dataKind) =>
    explainWith<AnyCause>(ALL_RULES, {
      findings,
      history,
      trace: run.trace(),
      dataKind,
    }).some(({ kind }) => kind === cause)
  );
}

/** Returns a run in which n0 replaces a list that it hasn't seen, while it serves an operation. */
function overwriteDuring(f: string): Run {
  return playOnKey((key, run) =>
    run.operation(
      { f, value: [] },
      () => key.read("n0", []).write("n1", [70]).write("n0", [80]),
    )
  );
}

const LACKS_70: Facts = {
  kind: "missing-values",
  operations: [0],
  values: [70],
};

Deno.test("the kind of data decides whether an overwrite is a cause, whatever the operation's name", () => {
  for (const f of ["add", "read", "write", "txn", "send"]) {
    assertEquals(
      kindsWith("overwrite", overwriteDuring(f), LACKS_70),
      ["set", "counter", "logs", "transactions", "ids"],
      f,
    );
  }
});

Deno.test("only a counter's add and read get the explanations of a sum", () => {
  const storesNull = playOnKey((key, run) => {
    run.operation({ f: "add", value: 1 }, () => key.write("n0", null));
    run.operation({ f: "read", result: 0 }, () => key.read("n0", null));
  });
  const wrongRead: Facts = { kind: "wrong-value", operations: [1] };
  assertEquals(kindsWith("null-stored", storesNull, wrongRead), ["counter"]);

  const onlyReads = playOnKey((key, run) => {
    run.operation({ f: "add", value: 5, node: "n1" }, () => key.write("n1", 5));
    run.operation(
      { f: "read", result: 5, final: true },
      () => key.read("n0", 5),
    );
  });
  assertEquals(kindsWith("unsynced-read", onlyReads), ["counter"]);
});

Deno.test("only the read of a register is said to find a value that no client had stored", () => {
  const run = playOnKey((_, run) => run.operation({ f: "read", result: 4 }));
  const problem: Facts = { kind: "not-linearizable", operations: [0] };
  assertEquals(kindsWith("conflict", run, problem), ["registers"]);
});

Deno.test("without a declared kind, only a built-in checker implies one", () => {
  function hasOverwrite(check: string, f: string): boolean {
    const run = overwriteDuring(f);
    const findings = [{ check, ...LACKS_70 }];
    return explain({ findings, history: run.history, trace: run.trace() })
      .some(({ kind }) => kind === "overwrite");
  }
  const checks = ["mine", "set", "lost", "G1c"];
  const checksWith = (f: string) =>
    checks.filter((check) => hasOverwrite(check, f));
  assertEquals(checksWith("add"), ["set"]);
  assertEquals(checksWith("send"), ["lost"]);
  assertEquals(checksWith("txn"), ["G1c"]);
});

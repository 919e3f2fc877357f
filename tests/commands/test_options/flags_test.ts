/** The values that the flags of `gyre test` and `gyre sim` accept, and the groups that their traits form. */
import { assertEquals } from "@std/assert";
import { LEAKS } from "../../../lib/commands/leaks/flags.ts";
import { REPLAY } from "../../../lib/commands/replay/flags.ts";
import { TEST } from "../../../lib/commands/test_options/flags.ts";
import { SHOW } from "../../../lib/commands/show/flags.ts";
import { parseNumbers, SIM } from "../../../lib/commands/sim/flags.ts";
import {
  type CommandLine,
  flagsWithTrait,
  parseWithoutHelp,
} from "../../../lib/util/command_line.ts";
import { replaced } from "../../support/replaced.ts";
import { checkTable, forAll } from "../../support/commands/check_table.ts";
import { refusal, words } from "../helpers.ts";

const accepts = async (line: CommandLine, flag: string, value: string) =>
  await refusal(() => parseWithoutHelp(line, [`--${flag}=${value}`])) ===
  "accepted";

Deno.test("flags: each number has its range, and only some may have a fraction", async () => {
  const cases: [CommandLine, flags: string, good: string, bad: string][] = [
    [TEST, "node-count", "1 1000", "0 1001 1.5"],
    [TEST, "time-limit nemesis-interval", "0.001", "0"],
    [TEST, "recovery-time rate latency", "0 0.5", "-1"],
    [TEST, "availability", "0 0.5 1 total", "-1 1.1"],
    [
      TEST,
      "key-count max-txn-length max-writes-per-key test-count jobs",
      "1",
      "0 1.5",
    ],
    [TEST, "seed", "0", "-1 0.5"],
    [SIM, "ops", "0 1000000", "-1 1000001"],
    [SIM, "seed", `0 ${2 ** 52}`, `-1 ${2 ** 52 + 1}`],
    [SIM, "seeds", "1 1000000000", "0 1000000001"],
    [SIM, "minutes", "0.01 10000", "0 10001"],
    [SIM, "shrink-seconds", "0 0.5 1000000", "-1 1000001"],
    [SIM, "stall-seconds", "0.1 1000000", "0 1000001"],
    [SIM, "wait max-gap max-fault from to", "0 0.5", "-1"],
    [SIM, "timing", "0", "-1 0.5"],
    [SIM, "needs", "1 100", "0 101"],
    [LEAKS, "max-seconds", "0.001 86400", "0 86401"],
    [LEAKS, "table-limit", "1", "0"],
    [REPLAY, "timeout", "0 0.5", "-1"],
    [SHOW, "from to", "-1000000 0.5 1000000", "-1000001 1000001"],
    [SHOW, "operation", "0 1,2", "-1 0.5"],
  ];
  for (const [line, flags, good, bad] of cases) {
    for (const flag of words(flags)) {
      await checkTable(
        async (text) =>
          await accepts(line, flag, text) ? "good" : `bad --${flag}`,
        { ...forAll(good, "good"), ...forAll(bad, `bad --${flag}`) },
      );
    }
  }
});

Deno.test("flags: a variable has a name, and a date lies between 1970 and now", async () => {
  await checkTable((text) => accepts(TEST, "env", text), {
    ...forAll("A= _a1=b=c a=b\nc", true),
    ...forAll("A 1A=b =b A-B=c", false),
  });
  using _ = replaced(Date, { now: () => Date.parse("2026-03-01") });
  await checkTable((text) => accepts(TEST, "date", text), {
    ...forAll("1970-01-01 2026-03-01", true),
    ...forAll("1969-12-31 2026-03-02 2026-02-30 2026-3-1 x", false),
  });
});

Deno.test("flags: a list of numbers has ranges, may end with a comma, or is none", async () => {
  await checkTable((text) => parseNumbers(text, "--a"), {
    "none": [],
    "1,10-12,": [1, 10, 11, 12],
    "3-3,999999": [3, 999_999],
  });
  for (const text of words("2-1 x1 1x 1000000 1-1000000")) {
    assertEquals(
      await refusal(() => parseNumbers(text, "--a")),
      `--a must be like 1,4-7 or none, not '${text}'`,
    );
  }
});

const IGNORED =
  "username password strict-host-key-checking no-ssh ssh-private-key leave-db-running logging-json";
const ONLY_TEST =
  "samples save watch log-stderr log-net-send log-net-recv test-count fail-fast no-fail-fast";

function assertGroups(line: CommandLine, groups: Record<string, string>) {
  for (const [trait, names] of Object.entries(groups)) {
    assertEquals(
      flagsWithTrait(line.flags, trait).toSorted(),
      words(names).sort(),
      trait,
    );
  }
}

Deno.test("flags: those that don't change what the nodes must do leave a challenge official", () =>
  assertGroups(TEST, {
    "neutral":
      `bin env seed virtual-time real-time date strict json jobs verbose ${ONLY_TEST} ${IGNORED}`,
    "ignored": IGNORED,
    "names-nodes": "node-count nodes node nodes-file",
  }));

Deno.test("flags: gyre sim knows what each one needs, and which ones a repeat leaves out", () => {
  const output = "sometimes log-level trace diagram from to";
  assertGroups(SIM, {
    "only-test": ONLY_TEST,
    "ignored-by-sim": "rate virtual-time",
    "in-link":
      "node-count topology workload nodes ops faults seed seeds minutes only-ops only-faults bytes needs",
    "needs-bin":
      `nodes-file time-limit rate key-count max-txn-length max-writes-per-key virtual-time env real-time date wait max-gap max-fault timing ${IGNORED}`,
    "needs-challenge":
      "recovery-time concurrency latency latency-dist nemesis nemesis-interval availability consistency-models strict must-succeed",
    "needs-one-seed": "only-ops only-faults log-level trace diagram",
    "needs-diagram": "only-nodes from to",
    "not-with-bin": `replay bytes needs twice ${output}`,
    "not-with-challenge": "replay needs",
    "not-repeated": `seeds minutes verbose json ${output}`,
  });
});

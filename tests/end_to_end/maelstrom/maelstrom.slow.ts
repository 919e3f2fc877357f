/** `deno task verify maelstrom` as a process, with a fake Maelstrom. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { SUBCOMMANDS } from "../../../lib/commands/nodes.ts";
import { answers, recoveriesMs, silencesMs } from "./history.ts";
import { figures, RUNS } from "./runs.ts";
import { BY_NAME } from "../../fixtures/verdicts/variants.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";

const script = new URL("./main.ts", import.meta.url).href;
const directory = temporaryFolder();

/** A part of Maelstrom's results for a broadcast test. */
const RESULTS = `{:perf {:latency-graph {:valid? true},
        :valid? true},
 :stats {:valid? true,
         :count 2009,
         :by-f {:broadcast {:valid? true,
                            :count 1000,
                            :ok-count 999,
                            :fail-count 0,
                            :info-count 1},
                :crash {:valid? false,
                        :count 9,
                        :ok-count 0,
                        :fail-count 0,
                        :info-count 9},
                :read {:valid? true,
                       :count 1000,
                       :ok-count 1000,
                       :fail-count 0,
                       :info-count 0}}},
 :availability {:valid? true, :ok-fraction 0.99502},
 :net {:all {:send-count 1828,
             :msgs-per-op 17.576923},
       :clients {:send-count 228, :recv-count 228, :msg-count 228},
       :servers {:send-count 1600,
                 :msg-count 1600,
                 :msgs-per-op 15.384615},
       :valid? true},
 :workload {:worst-stale (),
            :stable-latencies {0 0, 0.5 304, 0.95 380,
                               0.99 401,
                               1 420},
            :attempt-count 50},
 :valid? true}`;

/** Creates a history in Maelstrom's format. */
function historyOf(
  lines: readonly [ms: number, type: string, f: string, value: string][],
): string {
  return lines.map(([ms, type, f, value], index) =>
    `{:index ${index}, :time ${ms * 1e6}, :type :${type}, :process ${
      f.endsWith("partition") ? ":nemesis" : 0
    }, :f :${f}, :value ${value}}`
  ).join("\n");
}

const HEALED = historyOf([
  [90, "invoke", "broadcast", "7"],
  [100, "ok", "broadcast", "7"],
  [150, "info", "start-partition", '[:isolated {"n1" #{"n0"}}]'],
  [500, "info", "stop-partition", "nil"],
  [500, "info", "stop-partition", ":network-healed"],
  [600, "invoke", "broadcast", "8"], // not before the heal
  [610, "ok", "broadcast", "8"],
  [700, "invoke", "read", "nil"],
  [710, "ok", "read", "[]"],
  [900, "invoke", "read", "nil"],
  [2600, "ok", "read", "[7]"],
  [2700, "invoke", "read", "nil"],
  [2710, "ok", "read", "[7]"],
  [4000, "info", "start-partition", '[:isolated {"n1" #{"n0"}}]'],
  [5000, "info", "stop-partition", ":network-healed"],
  [5500, "info", "start-partition", '[:isolated {"n1" #{"n0"}}]'],
  [9000, "info", "stop-partition", ":network-healed"],
  [9100, "invoke", "read", "nil"],
  [9110, "ok", "read", "[]"],
  [19000, "invoke", "read", "nil, :final? true"],
  [19010, "ok", "read", "[], :final? true"],
]);

/** Runs the task with `program` as Maelstrom. */
async function maelstrom(args: string[], program?: string) {
  const { code, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["run", "--quiet", "-A", script, ...args],
    env: { NO_COLOR: "1", MAELSTROM: program ?? "" },
  }).output();
  const text = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
  return { code, stdout: text(stdout), stderr: text(stderr) };
}

test({
  name:
    "maelstrom: prints a line with verdict and figures per run, and exits with 1 if one is not valid",
  ignore: Deno.build.os === "windows", // it is a shell script
  fn: async () => {
    const fake = `${directory}/maelstrom`;
    Deno.writeTextFileSync(
      fake,
      `#!/bin/sh
mkdir -p store/latest
cat >store/latest/results.edn <<'END'
${RESULTS}
END
cat >store/latest/history.edn <<'END'
${HEALED}
END
echo "$*" >>calls
echo "could not start it"
case $3 in echo) exit 0 ;; g-set) exit 1 ;; *) exit 255 ;; esac
`,
      { mode: 0o755 },
    );
    const options = ["--store", directory, "--bin", fake, "--seconds", "3"];
    const one = await maelstrom(["echo", ...options], fake);
    assertEquals([one.code, one.stderr], [0, ""]);
    const found = figures(RESULTS, HEALED);
    assertStringIncludes(found, "each within 10.0 / 1615.5 ms");
    assertStringIncludes(found, "known 200 ms after a heal at the latest");
    assertEquals(
      one.stdout.split("\n")[0],
      `valid: echo node-count 1: ${found}`,
    );
    assertEquals(
      Deno.readTextFileSync(`${directory}/calls`),
      `test -w echo --bin ${fake} --node-count 1 --time-limit 3 -- echo\n`,
    );
    const three = await maelstrom(
      ["echo", "g-set", "g-counter", ...options],
      fake,
    );
    assertEquals(three.code, 1);
    const lines = three.stdout.trimEnd().split("\n");
    assertEquals(
      lines.map((line) => line.split(":")[0]),
      ["valid", "INVALID", "no verdict", `1 of 3 runs valid; details`],
    );
    assertStringIncludes(lines[2]!, ": could not start it");
  },
});

test({
  name:
    "maelstrom --verdicts: runs missing and outdated nodes until two runs agree",
  ignore: Deno.build.os === "windows", // it is a shell script
  fn: async () => {
    const store = `${directory}/verdicts`;
    Deno.mkdirSync(store);
    const fake = `${store}/maelstrom`;
    Deno.writeTextFileSync(
      fake,
      `#!/bin/sh
for name; do :; done
echo $name >>calls
case $name in
  */correct) exit 0 ;;
  */extra-field) exit 1 ;;
  */slow) exit $(($(wc -l <calls) % 2)) ;;
  *) exit 255 ;;
esac
`,
      { mode: 0o755 },
    );
    const table = `${store}/table.json`;
    const run = async (...args: string[]) => {
      Deno.writeTextFileSync(`${store}/calls`, "");
      const { code, stderr } = await maelstrom([
        ...["--verdicts", "--store", store, "--table", table],
        ...["--release", "9", ...args],
      ], fake);
      const calls = Deno.readTextFileSync(`${store}/calls`).trim().split("\n");
      return { code, stderr, calls };
    };
    const known = Object.fromEntries(
      [...BY_NAME].map(([name, { maelstrom }]) => [name, {
        options: maelstrom,
        maelstrom: "valid",
        release: "9",
        runs: 2,
        stricter: "It is.",
      }]),
    );
    const { "echo/correct": _, ...others } = known;
    known["echo/extra-field"]!.release = "8";
    known["echo/wrong-type"]!.options = "--rate 1";
    known["g-set/lin-kv"]!.runs = 1;
    Deno.writeTextFileSync(table, JSON.stringify(others));
    const { code, stderr, calls } = await run();
    const missing = ["echo/correct", "echo/extra-field", "echo/wrong-type"];
    assertEquals(calls, [...missing, ...missing, "g-set/lin-kv"]);
    const judged = JSON.parse(Deno.readTextFileSync(table));
    assertEquals(Object.keys(judged), [...BY_NAME.keys()]);
    const { maelstrom: options } = BY_NAME.get("echo/correct")!;
    const row = { options, release: "9", runs: 2 };
    assertEquals(judged["echo/correct"], { ...row, maelstrom: "valid" });
    const invalid = { maelstrom: "invalid", stricter: "It is." };
    assertEquals(judged["echo/extra-field"], { ...row, ...invalid });
    assertEquals(judged["echo/wrong-type"].maelstrom, "none");
    assertEquals(judged["g-set/lin-kv"].runs, 1);
    assertEquals(code, 1);
    assertStringIncludes(
      stderr,
      "run to run; make the fault more frequent: g-set/lin-kv",
    );

    const again = await run("echo/correct");
    assertEquals([again.code, again.calls.length], [0, 2]);
    const unsteady = await run("echo/slow");
    assertEquals(unsteady.code, 1);
    assertStringIncludes(unsteady.stderr, ": echo/slow");
    const unknown = await run("echo/fast");
    assertEquals(unknown.code, 2);
    assertStringIncludes(unknown.stderr, "no node or workload 'echo/fast'");
  },
});

Deno.test("maelstrom: figures are read from results.edn", () => {
  assertEquals(
    figures(RESULTS),
    "15.38 messages/op between servers, 17.58 in all, availability 0.9995, known after 304 / 401 / 420 ms (median / p99 / max)",
  );
  assertEquals(
    figures(`{:worst-realtime-lag {:time 19.2, :key "2", :lag 19.0218}}`),
    "polls at most 19.0 s behind",
  );
  assertEquals(figures("{:valid? true}"), "");
});

Deno.test("maelstrom: reads of keys that don't exist count as available", () => {
  const available = (f: string, error: string) =>
    figures(
      RESULTS,
      historyOf([[10, "fail", f, `[0 nil], :error [:${error} "no"]`]]),
    ).match(/availability [\d.]+/)?.[0];
  assertEquals(available("read", "key-does-not-exist"), "availability 1");
  const refused = "availability 0.9995";
  assertEquals(available("read", "temporarily-unavailable"), refused);
  assertEquals(available("cas", "key-does-not-exist"), refused);
});

Deno.test("maelstrom: the recovery time after a partition ends at the last read that lacks an older value", () => {
  assertEquals(recoveriesMs(HEALED), [200]);
  const registers = HEALED.replaceAll(":broadcast", ":write");
  assertEquals(recoveriesMs(registers), []);
  assertEquals(recoveriesMs(""), []);
});

Deno.test("maelstrom: silencesMs returns the time from a partition's end to the first success", () => {
  assertEquals(silencesMs(HEALED), [10, 10, 10]);
  const waited = historyOf([
    [100, "invoke", "read", "nil"],
    [200, "info", "stop-partition", ":network-healed"],
    [300, "info", "read", "nil"],
    [400, "invoke", "read", "nil"],
    [450, "ok", "read", "[]"],
  ]);
  assertEquals(silencesMs(waited), [250]);
  assertEquals(silencesMs(""), []);
});

Deno.test("maelstrom: answers returns replies per second and latencies, without final reads", () => {
  const { perSecond, latenciesMs } = answers(HEALED);
  assertEquals(latenciesMs.map(Math.round), [10, 10, 10, 1700, 10, 10]);
  assertEquals(perSecond, 6 / (9.1 - 0.09)); // from the first to the last request
  assertEquals(answers(""), { perSecond: 0, latenciesMs: [] });
  const failed = (error: string) =>
    answers(historyOf([
      [0, "invoke", "cas", "[0 [1 2]]"],
      [10, "fail", "cas", `[0 [1 2]], :error [:${error} "no"]`],
    ])).latenciesMs.length;
  assertEquals(failed("precondition-failed"), 1);
  assertEquals(failed("temporarily-unavailable"), 0);
});

Deno.test("maelstrom: runs every workload of the binary except callbacks", () => {
  const names = [...new Set(RUNS.map(({ workload }) => workload))];
  assertEquals(["callbacks", ...names], Object.keys(SUBCOMMANDS));
});

test("maelstrom: a missing program or invalid option exits with 2 and names the fix", async () => {
  const cases: [string[], string | undefined, string][] = [
    [[], undefined, "https://github.com/jepsen-io/maelstrom/releases"],
    [[], "/nowhere/maelstrom", "there is no program /nowhere/maelstrom"],
    [[], "/", "there is no program /\n"],
    [["--bin", "/nowhere"], Deno.execPath(), "deno task compile builds it"],
    [["ecko"], undefined, "there is no workload 'ecko': echo, unique-ids"],
    [["--seconds", "0"], undefined, "--seconds must be a whole number from 1"],
  ];
  for (const [args, program, text] of cases) {
    const { code, stdout, stderr } = await maelstrom(args, program);
    assertEquals([code, stdout], [2, ""]);
    assertStringIncludes(stderr, text);
  }
});

test("maelstrom --list shows the command lines", async () => {
  const { code, stdout } = await maelstrom(["g-set", "--list"]);
  assertEquals(
    [code, stdout],
    [
      0,
      "maelstrom test -w g-set --bin dist/gyre --node-count 5 --rate 100 --nemesis partition --time-limit 20 -- g-set\n",
    ],
  );
});

/** Runs the compiled binary with a real Maelstrom: see docs/nodes/workloads.md. */
import { existsSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { commandLine, figures, type Run, RUNS, title } from "./runs.ts";
import { numberIn } from "../../../lib/util/usage.ts";
import { readTask, usageError } from "../../../scripts/options.ts";

const root = fileURLToPath(new URL("../../../", import.meta.url));
const names = [...new Set(RUNS.map(({ workload }) => workload))];

/** The version of Maelstrom behind the table of verdicts. */
const RELEASE = "0.2.5-SNAPSHOT";

const HOW_TO_GET = `MAELSTROM must be the path of Maelstrom's program, as in
  MAELSTROM=../maelstrom/maelstrom deno task verify maelstrom
It is in maelstrom.tar.bz2 of https://github.com/jepsen-io/maelstrom/releases
and needs Java 11 or newer; graphviz and gnuplot are for its pictures only.`;

const TASK = {
  name: "deno task verify maelstrom",
  does: "runs the workloads with a real Maelstrom on the binary",
  about:
    `MAELSTROM must be the path of Maelstrom's program. The workloads are ${
      names.join(", ")
    } (default: all).`,
  usage: ["[WORKLOAD…] [options]", "--verdicts [NODE…]"],
  flags: {
    bin: {
      value: "FILE",
      help: "the binary, which deno task compile builds",
      default: "dist/gyre",
    },
    seconds: {
      value: "N",
      help: "how long clients send requests",
      default: 20,
      parse: numberIn({ min: 1, max: 3600 }),
    },
    store: {
      value: "DIR",
      help: "the folder for Maelstrom's results",
      default: "dist/maelstrom",
    },
    save: { help: "write the lines to bench/results/maelstrom.md" },
    list: { help: "show the command lines, and run nothing" },
    verdicts: {
      help:
        "judge the nodes in tests/fixtures/verdicts/ instead, and update the table of verdicts: those that are missing there or have changed, or those named, such as echo/extra-field or echo",
    },
    table: {
      value: "FILE",
      help: "the table of verdicts",
      default: "tests/fixtures/verdicts/table.json",
    },
    release: {
      value: "NAME",
      help: "Maelstrom's version, for the table",
      default: RELEASE,
    },
  },
  notes: [
    "Exit code: 0 if Maelstrom found every run valid, 1 if not, 2 for a wrong option. With --verdicts: 1 if a node's verdict changes from run to run.",
  ],
  positionals: true,
} as const;
const { values, positionals } = readTask(TASK);
for (const name of values.verdicts ? [] : positionals) {
  if (!names.includes(name)) {
    usageError(TASK, `there is no workload '${name}': ${names.join(", ")}`);
  }
}
const { seconds } = values;
const bin = resolve(values.bin);
const store = resolve(values.store);
const chosen = RUNS.filter(({ workload }) =>
  positionals.length === 0 || positionals.includes(workload)
);

function fail(text: string): never {
  console.error(`maelstrom: ${text}`);
  Deno.exit(2);
}

/** Maelstrom's verdict on a run, by its exit code. */
const VERDICTS: Readonly<Record<number, string>> = { 0: "valid", 1: "INVALID" };

/** Runs a workload. Returns a line with the verdict and the measurements. */
async function check(maelstrom: string, run: Run): Promise<string> {
  const { code, stdout, stderr } = await new Deno.Command(maelstrom, {
    args: commandLine(run, bin, seconds),
    cwd: store,
    stdin: "null",
  }).output();
  const said = new TextDecoder().decode(stdout) +
    new TextDecoder().decode(stderr);
  const verdict = VERDICTS[code] ?? "no verdict";
  const found = verdict === "no verdict"
    ? said.trim().split("\n").at(-1)
    : figures(
      ...["results", "history"].map((name) =>
        Deno.readTextFileSync(join(store, `store/latest/${name}.edn`))
      ) as [string, string],
    );
  return `${verdict}: ${title(run)}: ${found}`;
}

/** Runs the nodes in `tests/fixtures/verdicts/`. Returns the exit code. */
async function judgeNodes(): Promise<number> {
  const { judge, nodesNamed, verdictCommand } = await import(
    "../../support/maelstrom/verdicts.ts"
  );
  const again = positionals.flatMap((name) => {
    const found = nodesNamed(name);
    if (found.length > 0) return found;
    usageError(TASK, `there is no node or workload '${name}'`);
  });
  if (values.list) {
    const listed = again.length > 0 ? again : names.flatMap(nodesNamed);
    for (const name of listed) {
      console.log(`maelstrom ${verdictCommand(name).join(" ")}`);
    }
    return 0;
  }
  const unsteady = await judge({
    maelstrom: findMaelstrom,
    release: values.release,
    store,
    table: resolve(values.table),
    again,
  });
  if (unsteady.length === 0) return 0;
  console.error(
    `maelstrom: verdicts change from run to run; make the fault more frequent: ${
      unsteady.join(", ")
    }`,
  );
  return 1;
}

/** Returns the path of Maelstrom's program, or ends the task if there is none. */
function findMaelstrom(): string {
  const maelstrom = Deno.env.get("MAELSTROM");
  if (!maelstrom) fail(HOW_TO_GET);
  if (!statSync(maelstrom, { throwIfNoEntry: false })?.isFile()) {
    fail(`there is no program ${maelstrom}\n${HOW_TO_GET}`);
  }
  return resolve(maelstrom);
}

if (values.verdicts) Deno.exit(await judgeNodes());
if (values.list) {
  for (const run of chosen) {
    const shown = commandLine(run, "dist/gyre", seconds).join(" ");
    console.log(`maelstrom ${shown}`);
  }
  Deno.exit(0);
}
const maelstrom = findMaelstrom();
if (!existsSync(bin)) {
  fail(`there is no ${bin}: deno task compile builds it (--bin names another)`);
}
Deno.mkdirSync(store, { recursive: true });
const lines: string[] = [];
for (const run of chosen) {
  const line = await check(maelstrom, run);
  console.log(line);
  lines.push(line);
}
if (values.save) {
  Deno.writeTextFileSync(
    join(root, "bench/results/maelstrom.md"),
    `# With a real Maelstrom

${lines.map((line) => `- ${line}`).join("\n")}

Partitions are random. While one leaves no connected majority, nodes that use Raft can't reply, so their availability is lower.

The runs at rate 100000 measure the highest throughput. The nodes of unique-ids send each other nothing, so that run shows Maelstrom's own limit on this machine, at two messages per request.

Measured with \`${
  ["MAELSTROM=… deno task verify maelstrom", ...positionals].join(" ")
} --seconds ${seconds} --save\`: see [docs/nodes/workloads.md](../../docs/nodes/workloads.md#under-maelstrom).
`,
  );
}
const valid = lines.filter((line) => line.startsWith("valid")).length;
console.log(`${valid} of ${chosen.length} runs valid; details: ${store}/store`);
Deno.exit(valid === chosen.length ? 0 : 1);

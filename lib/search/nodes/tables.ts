/** Formats the output of `gyre sim`. */
import { OptionError } from "../../util/option_error.ts";
import { quoted } from "../../util/shell.ts";
import { plural } from "../../util/plural.ts";
import { LOG_LEVELS, type LogLevel } from "../../node/options.ts";
import {
  describeFault,
  type Fault,
  type HistoryEntry,
  type LatencySummary,
  type LogEntry,
  type MessageCounts,
  type Shrunk,
  type SimulationOptions,
  type SimulationResult,
  SOMETIMES,
  type Sometimes,
  type Violation,
} from "../../sim/mod.ts";
import { summarize } from "../../checkers/metrics.ts";
import { byImportance } from "../../sim/shrink.ts";
import { framesOf } from "./load.ts";
import type { Choices, SeedResult } from "./plan.ts";
import { StatusLine } from "../status_line.ts";

const COLUMNS = [
  "seeds",
  "messages",
  "lost",
  "rpcs",
  "replied",
  "reaped",
  "cancelled",
  "late",
  "ok",
  "failed",
  "unknown",
] as const;
/** The titles of columns that differ from the names in the library. */
const TITLES: Readonly<Partial<Record<typeof COLUMNS[number], string>>> = {
  rpcs: "RPCs",
  reaped: "timed out",
  late: "late replies",
  ok: "ops ok",
  failed: "ops failed",
  unknown: "ops unknown",
};
/** The interval of progress lines if stderr is not a terminal, in ms. */
const SHRINK_LINE_MS = 5000;
type Row = Record<typeof COLUMNS[number], number>;

/** The measurements of a workload. */
interface Measured {
  operations: number;
  messages: MessageCounts;
  latencies: Record<string, number[]>;
}

/** Sums over simulations: by fault, by workload, and in total. */
export class Summary {
  seeds = 0;
  readonly #rows: Map<string, Row> = new Map();
  readonly #measured: Map<string, Measured> = new Map();
  readonly #sometimes: Map<Sometimes, number> = new Map();

  add(result: SeedResult): void {
    const { workload, faults, counts, sometimes } = result;
    this.seeds++;
    const kinds = faults.length === 0 ? ["(no fault)"] : [...faults];
    for (const name of [`workload ${workload}`, ...kinds, "all"]) {
      const row = this.#rows.get(name) ??
        Object.fromEntries(COLUMNS.map((column) => [column, 0])) as Row;
      this.#rows.set(name, row);
      for (const column of COLUMNS) {
        row[column] += column === "seeds" ? 1 : counts[column];
      }
    }
    for (const what of Object.keys(SOMETIMES) as Sometimes[]) {
      const before = this.#sometimes.get(what) ?? 0;
      this.#sometimes.set(what, before + sometimes[what]);
    }
    this.#measure(result);
  }

  #measure({ workload, metrics, latencies }: SeedResult): void {
    const measured = this.#measured.get(workload) ?? {
      operations: 0,
      messages: { all: 0, betweenNodes: 0, withServices: 0 },
      latencies: {},
    };
    this.#measured.set(workload, measured);
    const { operations, messagesPerOperation } = metrics;
    measured.operations += operations;
    const { messages } = measured;
    for (const kind of Object.keys(messages) as (keyof MessageCounts)[]) {
      messages[kind] += (messagesPerOperation?.[kind] ?? 0) * operations;
    }
    for (const [name, list] of Object.entries(latencies)) {
      const all = measured.latencies[name] ??= [];
      for (const ms of list) all.push(ms);
    }
  }

  /** The rare events that never happened. */
  get missing(): Sometimes[] {
    return [...this.#sometimes].filter(([, count]) => count === 0)
      .map(([what]) => what);
  }

  /** Returns a table of the counts, with a row for each workload and fault, and the total. For a single seed, it has only the total. */
  counts(): string {
    const order = (name: string) =>
      name === "all" ? 2 : name.startsWith("workload") ? 0 : 1;
    const names = this.seeds === 1
      ? ["all"]
      : [...this.#rows.keys()].sort((a, b) =>
        order(a) - order(b) || (a < b ? -1 : 1)
      );
    const columns = COLUMNS.slice(this.seeds === 1 ? 1 : 0);
    return table([
      [
        this.seeds === 1 ? "counted" : "",
        ...columns.map((column) => TITLES[column] ?? column),
      ],
      ...names.map((name) => [
        this.seeds === 1 ? "" : name,
        ...columns.map((column) => String(this.#rows.get(name)![column])),
      ]),
    ]);
  }

  /** Returns tables of the messages per operation and of the latencies. */
  metrics(): string {
    const names = [...this.#measured.keys()].sort();
    const each = names.flatMap((workload) => {
      const { operations, messages } = this.#measured.get(workload)!;
      if (operations === 0) return [];
      const { all, betweenNodes, withServices } = messages;
      const counts = [all, betweenNodes, withServices];
      const cells = counts.map((count) => (count / operations).toFixed(2));
      return [[workload, String(operations), ...cells]];
    });
    const latencies = names.flatMap((workload) =>
      Object.entries(this.#measured.get(workload)!.latencies)
        .filter(([, list]) => list.length > 0)
        .map(([name, list]) =>
          latencyRow(`${workload} ${name}`, summarize(list))
        )
    );
    const perOperation = ["messages per operation", "operations", "all"];
    return [
      [[...perOperation, "between nodes", "with services"], ...each],
      [["latency in ms", "count", "median", "p99", "max"], ...latencies],
    ].filter(({ length }) => length > 1).map(table).join("\n\n");
  }

  /** Returns a table of the rare events. */
  sometimes(): string {
    return table([
      ["rare events", "count"],
      ...[...this.#sometimes].map(([what, count]) => [what, String(count)]),
    ]);
  }
}

function latencyRow(
  name: string,
  { count, medianMs, p99Ms, maxMs }: LatencySummary,
): string[] {
  const times = [medianMs, p99Ms, maxMs].map((ms) => ms.toFixed(1));
  return [name, String(count), ...times];
}

/** Formats a table. The first column is aligned to the left, the others to the right. */
function table(lines: readonly (readonly string[])[]): string {
  const widths = lines[0]!.map((_, i) =>
    Math.max(...lines.map((line) => line[i]!.length))
  );
  return lines.map((line) =>
    line.map((cell, i) =>
      i === 0 ? cell.padEnd(widths[i]!) : cell.padStart(widths[i]!)
    ).join("  ").trimEnd()
  ).join("\n");
}

/** Returns the command that repeats a run. */
export function command(choices: Choices): string {
  const { program = "gyre sim", replay } = choices;
  if (replay !== undefined) return `${program} --replay ${quoted(replay)}`;
  const { seed, workload, node, nodes, operations, faults, bytes } = choices;
  const options: [string, string | number | undefined][] = [
    ["seed", seed],
    ["workload", workload],
    ["node", node && quoted(node)],
    ["nodes", nodes],
    ["needs", choices.needs],
    ["ops", operations],
    ["topology", choices.topology],
    ["faults", faults && (faults.join(",") || "none")],
    ["bytes", bytes === undefined ? undefined : bytes ? "yes" : "no"],
    ["only-faults", list(choices.onlyFaults)],
    ["only-ops", list(choices.onlyOperations)],
  ];
  return program +
    options.filter(([, value]) => value !== undefined)
      .map(([name, value]) => ` --${name} ${value}`).join("") +
    (choices.twice ? " --twice" : "");
}

/** Formats a list of numbers, with ranges such as 3-7. */
function list(numbers: readonly number[] | undefined): string | undefined {
  if (numbers === undefined) return undefined;
  const ranges: [from: number, to: number][] = [];
  for (const number of numbers) {
    const last = ranges.at(-1);
    if (last && number === last[1] + 1) last[1] = number;
    else ranges.push([number, number]);
  }
  return ranges.map(([from, to]) => from === to ? from : `${from}-${to}`)
    .join(",") || "none";
}

/** Describes a violation, with its place if it has one. */
function violationText(
  { check, text, event, atMs, node }: Violation,
  byWorkload: boolean,
): string {
  if (byWorkload) return `${check}: ${text}`;
  const where = node === undefined ? "" : `${node}, `;
  return `${check}: ${text}\n  ${where}${atMs} ms, event ${event}`;
}

/** Describes why a seed did not pass: the violations, their causes, and the undecided checks. */
export function problemsText(
  { violations, undecided, causes }: SeedResult,
): string {
  return [
    ...violations.map((violation) =>
      violationText(violation, violation.byWorkload)
    ),
    ...causes,
    ...undecided.map((text) => `undecided: ${text}`),
  ].join("\n");
}

/** Shows the progress of the search for a smaller failing run, on stderr. */
export class ShrinkProgress {
  readonly #status: StatusLine = new StatusLine(SHRINK_LINE_MS);
  readonly #title: string;
  readonly #startedAt: number = performance.now();

  constructor(failingCheck: string, maxSeconds: number) {
    this.#title =
      `Looking for a smaller run that fails at ${failingCheck}, for at most ${maxSeconds} s`;
    this.#status.show(this.#title);
  }

  /** @param left Describes the smallest failing run so far. */
  show(runs: number, left: string): void {
    const seconds = Math.round((performance.now() - this.#startedAt) / 1000);
    this.#status.show(`${this.#title}: ${seconds} s, ${runs} runs, ${left}`);
  }

  end(): void {
    this.#status.end();
  }
}

/** Describes the size of a run. */
export function sizeText(
  { nodes, onlyFaults }: SimulationOptions,
  { faults, history }: SimulationResult,
): string {
  const operations = history.filter(({ final, probe }) => !final && !probe);
  return [
    plural(nodes!, "node"),
    plural(onlyFaults?.length ?? faults.length, "fault"),
    plural(operations.length, "operation"),
  ].join(", ");
}

/** The maximum number of operations to list. */
const LISTED = 20;
/** The maximum length of a reply. */
const REPLY_CHARS = 60;

/** Describes the smallest failing run, and how to repeat it. */
export function shrunkText(
  { options, result, runs, cutShort }: Shrunk,
  choices: Choices,
  causes: readonly string[],
): string {
  const { onlyFaults, onlyOperations } = options;
  const left = result.faults.filter((_, i) => onlyFaults?.includes(i) ?? true);
  const { history, findings } = result;
  const operations = history.filter(({ final, probe }) => !final && !probe);
  const probes = history.filter(({ probe }) => probe);
  const list = (entries: readonly HistoryEntry[]) => [
    ...entries.slice(0, LISTED).map((entry) => `  ${operationText(entry)}`),
    ...entries.length > LISTED ? [`  and ${entries.length - LISTED} more`] : [],
  ];
  return [
    `Smallest failing run found, after ${plural(runs, "run")}: ${
      sizeText(options, result)
    }`,
    ...cutShort === undefined
      ? []
      : [`(The search stopped at ${cutShort}: see --shrink-seconds.)`],
    ...left.map((fault) =>
      `  ${faultText(fault)}${
        fault.kind === "crash"
          ? ", which loses its memory and then gets only 'init'"
          : ""
      }`
    ),
    ...list(operations),
    ...probes.length === 0 ? [] : [
      "After the faults, each node is probed until it succeeds:",
      ...list(probes),
    ],
    "Result:",
    ...byImportance(result).map((violation) => {
      const byWorkload = findings.some(({ check }) =>
        check === violation.check
      );
      return `  ${violationText(violation, byWorkload).replace("\n", "\n  ")}`;
    }),
    ...causes.map((line) => `  ${line}`),
    `Run it: ${
      command({ ...choices, nodes: options.nodes, onlyFaults, onlyOperations })
    }`,
  ].join("\n");
}

/** Describes an operation, and its reply. */
function operationText(
  { f, request: body, process, node, invokedAt, status, result, error, code }:
    HistoryEntry,
): string {
  const { type, ...fields } = body ?? { type: f };
  const [first, ...others] = Object.entries(fields);
  const request = first === undefined
    ? type
    : others.length === 0
    ? `${type} ${JSON.stringify(first[1])}`
    : `${type} ${
      [first, ...others].map(([name, value]) =>
        `${name} ${JSON.stringify(value)}`
      ).join(", ")
    }`;
  const reply = status === "ok"
    ? JSON.stringify(result) ?? "ok"
    : code === undefined
    ? error
    : `error ${error}`;
  const client = process.replace(/\..*/, "");
  return `${invokedAt} ms: ${client} asks ${node}: ${request} → ${
    shortened(reply ?? "no reply")
  }`;
}

function shortened(text: string): string {
  return text.length <= REPLY_CHARS ? text : `${text.slice(0, REPLY_CHARS)}…`;
}

/** The log of the nodes. It prints lines at once, and collects errors for the report of a failed run. */
export class NodesLog {
  readonly #level: LogLevel | undefined;
  /** The errors by text, with the node, the time and the stack of the first one. */
  readonly #errors: Map<string, string> = new Map();
  /** The error whose stack may be in the next line. */
  #thrown: string | undefined;

  /** @param level The lowest level to print; `undefined` to print nothing. */
  constructor(level: LogLevel | undefined) {
    this.#level = level;
  }

  add({ atMs, node, level, text, kind, type }: LogEntry): void {
    const rank = LOG_LEVELS.indexOf(level);
    if (this.#level && rank <= LOG_LEVELS.indexOf(this.#level)) {
      console.error(`${atMs} ms ${node} ${level}: ${text}`);
    }
    const thrown = this.#thrown;
    this.#thrown = undefined;
    if (level === "debug" && thrown !== undefined) {
      const places = framesOf(text).map((frame) => `\n${frame}`).join("");
      this.#errors.set(thrown, this.#errors.get(thrown) + places);
    }
    const isError = level === "error" && kind !== "planned-failure";
    if (!isError && kind !== "no-reply" && kind !== "early-read") return;
    const what = isError ? text : `${kind} ${type}`;
    if (this.#errors.has(what)) return;
    this.#errors.set(what, `${node} at ${atMs} ms: ${text}`);
    if (isError) this.#thrown = text;
  }

  /** Returns the first five different errors and likely mistakes in the nodes' code. */
  errors(): string[] {
    return [...this.#errors.values()].slice(0, 5);
  }
}

/** Describes a fault, with its times. */
export function faultText(fault: Fault): string {
  return `${fault.at} to ${fault.until} ms: ${describeFault(fault)}`;
}

/** The flags of options that only the library can check, because they depend on the seed or the trace. */
const FLAGS: Readonly<Record<string, string>> = {
  onlyFaults: "--only-faults",
  onlyOperations: "--only-ops",
  lanes: "--only-nodes",
};

/** Describes the library's error about such an option, with its flag. */
export function usageText(error: unknown): string | undefined {
  return error instanceof OptionError
    ? `${FLAGS[error.option]} ${error.problem}`
    : undefined;
}

/** Generates `docs/reference/options.md` from the tables behind `--help`. */
import { SUBCOMMANDS } from "../../lib/commands/nodes.ts";
import { CHALLENGES } from "../../lib/testing/maelstrom/challenges.ts";
import { WORKLOADS } from "../../lib/testing/maelstrom/workloads.ts";
import type { CommandLine } from "../../lib/util/command_line.ts";
import { describeFlag, groupFlags } from "../../lib/util/help.ts";
import { getOrInsert } from "../../lib/util/get_or_insert.ts";
import { COMMAND_LINES, nodeLine } from "../support/command_lines.ts";

/** The first command with each list item. Later commands only name the option. */
type Owners = Map<string, string>;

/** Returns the page, before `deno fmt`. */
export function optionsPage(): string {
  const owners: Owners = new Map();
  return [
    "# Options",
    "This page is generated from the same tables as `gyre COMMAND --help`, which also has examples.",
    ...Object.values(COMMAND_LINES).flatMap((line) => [
      `## \`${line.name}\``,
      line.usage ? `\`${line.name} ${line.usage[0]}\`` : "",
      ...optionsOf(line, owners),
      undescribed(line),
    ]),
    "## Nodes",
    "`gyre [WORKLOAD] [options]` runs one node. Nodes built with the library have these options too.",
    ...optionsOf(nodeLine(), owners),
    ...Object.entries(SUBCOMMANDS).flatMap(([workload, { options }]) => {
      if (options === undefined) return [];
      const { name, does, flags } = nodeLine(workload);
      const own = Object.entries(flags).filter(([name]) => name in options);
      const line = { name, does, flags: Object.fromEntries(own) };
      return [`### \`${name}\``, ...optionsOf(line, owners)];
    }),
    "## Challenges",
    "Each challenge sets these options. Your own options override them. [Requests and replies](requests.md) says what the nodes must do.",
    challenges(),
    `The callback exercise, \`-w callbacks\`, sets \`${
      WORKLOADS["callbacks"]!.defaults!.join(" ")
    }\`.`,
  ].join("\n\n");
}

function optionsOf(line: CommandLine, owners: Owners): string[] {
  const repeated = new Map<string, string[]>();
  const itemOf = (name: string): string[] => {
    if (name === "help") return [];
    const [syntax, help] = describeFlag(name, line.flags[name]!);
    const [, condition, text] = /^(with --\w+ raft: )?(.*)/.exec(
      help.replaceAll("\n", " "),
    )!;
    const item = `- \`${syntax}\`: ${withCode(text!)}`;
    const owner = getOrInsert(owners, item, () => line.name);
    if (owner === line.name) return [item];
    const label = `As in \`${owner}\`${
      condition ? `, but only ${withCode(condition)}` : ": "
    }`;
    getOrInsert(repeated, label, () => []).push(name);
    return [];
  };
  const groups = groupFlags(line)
    .map((
      [heading, names],
    ) => [`${withCode(heading)}:`, names.flatMap(itemOf).join("\n")])
    .filter(([, list]) => list !== "");
  return [
    ...groups.flat().slice(groups.length === 1 ? 1 : 0),
    ...[...repeated].map(([label, names]) => label + listOf(names)),
  ];
}

/** Names the options that `gyre test` ignores, and those that `gyre sim` inherits. */
function undescribed({ name, flags }: CommandLine): string {
  const [label, omitted] = name === "gyre test"
    ? ["These options of Maelstrom have no effect", []]
    : ["Further options of `gyre test`, some only with `--bin`", [
      "only-test",
      "ignored",
      "ignored-by-sim",
    ]];
  const names = Object.keys(flags).filter((name) =>
    !flags[name]!.help &&
    !omitted.some((one) => flags[name]!.traits?.includes(one))
  );
  return names.length === 0 ? "" : `${label}: ${listOf(names)}`;
}

function challenges(): string {
  return [...CHALLENGES].map(([id, { title, options, limits }]) => {
    const item = `- \`${id}\`, ${title}: \`${options}\``;
    return limits
      ? `${item}. The limits are ${limits.messagesPerOperation} messages per operation, a median stable latency of ${limits.medianLatencyMs} ms, and a maximum stable latency of ${limits.maximumLatencyMs} ms.`
      : item;
  }).join("\n");
}

function listOf(names: readonly string[]): string {
  return `${names.map((name) => `\`--${name}\``).join(", ")}.`;
}

function withCode(text: string): string {
  return text.replaceAll(/(?<= )(--?[a-z][a-z-]*( raft)?|#|NATS_\w+)/g, "`$&`");
}

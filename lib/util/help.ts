/** Formats a command's help: the full text for `--help`, or a summary for `-h`. */
import { type Flag, type Flags, HELP_FLAG } from "./usage.ts";
import { wrap, wrapDescription } from "./wrap.ts";

/** The contents of a command's help. */
export interface CommandHelp<T extends Flags = Flags> {
  /** The name in the help and in errors, such as "gyre test". */
  name: string;
  /** The version, for the help's first line. */
  version?: string | undefined;
  /** A phrase that follows the name in the title, such as "runs a cluster". */
  does: string;
  /** Two or three typical invocations. Maps each example's purpose to its arguments. */
  examples?: Readonly<Record<string, string>>;
  /** A paragraph below the examples. */
  about?: string;
  /** The usage lines, without the command's name. Defaults to "[options]". */
  usage?: readonly string[];
  /** The flags, without `--help`. */
  flags: T;
  /**
   * Definition lists shown above the flags, keyed by heading. Each list maps terms
   * to their descriptions. `-h` shows only the first non-empty list.
   */
  lists?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** Maps section headings to flag names. Ungrouped flags go in a final section. */
  groups?: Readonly<Record<string, readonly string[]>>;
  /** The names of the flags that `-h` shows. Defaults to all flags. */
  common?: readonly string[];
  /**
   * Paragraphs below the flags. A paragraph that contains line breaks isn't
   * wrapped.
   */
  notes?: readonly string[];
}

/** A row of the help, such as a flag and its description. */
type Entry = [term: string, description: string];

const PAGE_WIDTH = 80;
/** The width of the left column. `wrapDescription` fills the rest of the page. */
const TERM_WIDTH = 20;

/**
 * Returns the full help if `args` is omitted or includes `--help`, and the summary
 * otherwise.
 *
 * @throws {TypeError} A section to be shown names an unknown flag.
 */
export function formatHelp(
  command: CommandHelp,
  args: readonly string[] = ["--help"],
): string {
  const body = args.includes("--help")
    ? formatFullBody(command)
    : formatSummaryBody(command);
  return [formatTitle(command), formatExamples(command), ...body]
    .filter((paragraph) => paragraph !== "")
    .map(wrapParagraph)
    .join("\n\n");
}

function formatFullBody(command: CommandHelp): string[] {
  const { about = "", notes = [] } = command;
  const flags = { ...command.flags, ...HELP_FLAG };
  const usage = `Usage: ${listUsageLines(command).join("\n       ")}`;
  const flagSections = groupFlags({ ...command, flags })
    .map(([heading, names]) => formatFlags(heading, names, flags));
  return [about, usage, ...formatLists(command), ...flagSections, ...notes];
}

function formatSummaryBody(command: CommandHelp): string[] {
  const { name, flags, common = Object.keys(flags) } = command;
  const [firstUsageLine] = listUsageLines(command);
  const [firstList = ""] = formatLists(command);
  return [
    `Usage: ${firstUsageLine}`,
    firstList,
    formatFlags("Options", common, { ...flags, ...HELP_FLAG }),
    `Run '${name} --help' for all options and details.`,
  ];
}

function wrapParagraph(paragraph: string): string {
  const isPreformatted = paragraph.includes("\n");
  return isPreformatted ? paragraph : wrap(paragraph, PAGE_WIDTH).join("\n");
}

function formatTitle({ name, version = "", does }: CommandHelp): string {
  const program = `${name} ${version}`.trim();
  return [program, does].filter(Boolean).join(": ");
}

function listUsageLines(
  { name, usage = ["[options]"] }: CommandHelp,
): string[] {
  return usage.map((form) => `${name} ${form}`);
}

function formatExamples({ name, examples = {} }: CommandHelp): string {
  const width = Math.max(...Object.values(examples).map((args) => args.length));
  const lines = Object.entries(examples)
    .map(([purpose, args]) => `  ${name} ${args.padEnd(width)}  # ${purpose}`);
  return formatSection("Examples", lines);
}

function formatLists({ lists = {} }: CommandHelp): string[] {
  const sections = Object.entries(lists).map(([heading, list]) => {
    const lines = Object.entries(list)
      .map(([term, description]) => formatHelpEntry(term, description));
    return formatSection(heading, lines);
  });
  return sections.filter((section) => section !== "");
}

function formatFlags(
  heading: string,
  names: readonly string[],
  flags: Flags,
): string {
  const lines = names.map((name) => {
    const flag = flags[name];
    if (!flag) {
      throw new TypeError(`Cannot describe the unknown flag --${name}`);
    }
    return formatHelpEntry(...describeFlag(name, flag));
  });
  return formatSection(heading, lines);
}

/** Formats lines under a heading. Returns "" if there are no lines. */
function formatSection(heading: string, lines: readonly string[]): string {
  return lines.length === 0 ? "" : [`${heading}:`, ...lines].join("\n");
}

/** Lays an entry out in two columns. A long term gets its own line. */
export function formatHelpEntry(term: string, description: string): string {
  const lines = description.split("\n")
    .flatMap(wrapDescription);
  const termNeedsOwnLine = term.length > TERM_WIDTH;
  if (termNeedsOwnLine) lines.unshift("");
  return lines.map((line, index) => {
    const label = index === 0 ? term : "";
    return `  ${label.padEnd(TERM_WIDTH)}  ${line}`.trimEnd();
  }).join("\n");
}

/**
 * Returns the headings of the help, each with the names of its flags. The last
 * section holds the ungrouped flags that have a help text, and may be empty.
 */
export function groupFlags(
  { flags, groups = {} }: CommandHelp,
): [heading: string, names: readonly string[]][] {
  const grouped = Object.values(groups).flat();
  const visible = Object.keys(flags).filter((name) => flags[name]?.help);
  const ungrouped = visible.filter((name) => !grouped.includes(name));
  const heading = grouped.length > 0 ? "Other options" : "Options";
  return [...Object.entries(groups), [heading, ungrouped]];
}

/** Returns a flag's syntax, and its description with the default. */
export function describeFlag(name: string, flag: Flag): Entry {
  const { value: placeholder, short, help = "", default: defaultValue = "" } =
    flag;
  const names = short ? `-${short}, --${name}` : `--${name}`;
  const syntax = placeholder ? `${names} ${placeholder}` : names;
  const hasDefault = defaultValue !== "";
  return [syntax, hasDefault ? `${help} (default ${defaultValue})` : help];
}

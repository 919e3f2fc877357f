/** A short run of `gyre sim --bin` in words. */
import type { HistoryEntry } from "../checkers/history.ts";
import { isInternal, type TracedMessage, Traffic } from "../explain/traffic.ts";
import type { Difference } from "../runner/difference.ts";
import type { TestOptions } from "../runner/options.ts";
import type { TestResult } from "../runner/result.ts";
import type { Script } from "../runner/script.ts";
import { eventsOf } from "../runner/trace.ts";
import { describeFault, type Fault } from "../sim/trace/fault.ts";
import { plural } from "../util/plural.ts";
import {
  bodyText,
  causeLines,
  operationText,
  stepLine,
} from "./cause_lines.ts";
import { MAX_LINE } from "./hints.ts";
import { causesOfTest } from "./test_causes.ts";
import { problemLines } from "./verdict.ts";

/** A timeline with more lines is left to the report page. */
const MAX_STEPS = 20;

/** Formats a time in seconds, with whole ms. */
function timeOf(ms: number): string {
  return `${(ms / 1000).toFixed(3)} s`;
}

/** Describes the first problem of a run that failed. */
export function problemText(result: TestResult): string {
  return problemLines(result)[0]!;
}

/**
 * Describes the size of a run, such as "2 nodes, 3 requests, no faults".
 *
 * @param history Its history. Without it, all requests of the script count.
 */
export function sizeText(
  { nodeIds, script: { requests, faults } }: TestOptions & { script: Script },
  history?: readonly HistoryEntry[],
): string {
  const sent = history?.filter(({ final, follows }) =>
    !final && follows === undefined
  );
  const counted = ({ length }: readonly unknown[], what: string) =>
    length === 0 ? `no ${what}s` : plural(length, what);
  return [
    counted(nodeIds, "node"),
    counted(sent ?? requests, "request"),
    counted(faults, "fault"),
  ].join(", ");
}

/** A line of a timeline. */
type Step = [atMs: number, text: string];

/** Lists the requests and faults of a run that failed, and then its problems and their causes. */
export function runLines(
  { script }: TestOptions & { script: Script },
  result: TestResult,
): string[] {
  const causes = causesOfTest(result);
  const steps = [
    ...script.faults.map((fault): Step => [fault.at, faultText(fault)]),
    ...result.history.filter(({ final }) => !final)
      .map((entry): Step => [entry.invokedAt, operationText(entry, timeOf)]),
  ];
  const isExplained = causes.some(({ messages }) => messages.some(isInternal));
  if (!isExplained) {
    steps.push(...messageSteps(result, MAX_STEPS - steps.length));
  }
  const listed = steps.length > MAX_STEPS ? [] : steps.sort(([a], [b]) => a - b)
    .map(([ms, text]) => stepLine(ms, text, timeOf));
  const [first, ...others] = problemLines(result);
  return [
    ...listed,
    `Result: ${first}.`,
    ...others.map((line) => `  ${line}`),
    ...causeLines(causes, timeOf).filter((line) => !listed.includes(line)),
  ];
}

function faultText(fault: Fault): string {
  const text = describeFault(fault).replace("partition: links", "partition");
  return `until ${timeOf(fault.until)}, ${text}`;
}

/** Lists what nodes sent to each other and to services before the final requests, unless that is too much. */
function messageSteps({ messages, history }: TestResult, most: number): Step[] {
  const endMs = history.find(({ final }) => final)?.invokedAt ?? Infinity;
  const traffic = new Traffic(eventsOf(messages, []));
  const sent = traffic.messages.filter((one) =>
    isInternal(one) && one.request === undefined && one.sentMs < endMs
  );
  const textOf = (
    { body: { msg_id: _, in_reply_to: __, ...body } }: TracedMessage,
  ) => bodyText(body);
  return sent.length > most ? [] : sent.map((one) => {
    const reply = traffic.at(one.reply);
    const fate = one.lost
      ? ", lost"
      : reply
      ? `, ${reply.lost ? "lost reply" : "reply"}: ${textOf(reply)}`
      : "";
    return [one.sentMs, `${one.src} sent ${textOf(one)} to ${one.dest}${fate}`];
  });
}

/** Explains why the nodes of a run sent too many messages, if they did. */
export function stormLines(result: TestResult): string[] {
  const causes = causesOfTest(result)
    .filter(({ kind }) => kind === "circle" || kind === "storm");
  return causeLines(causes, timeOf);
}

/** Says that a run is not repeatable, and shows the first message that differs. */
export function differenceLines(
  difference: Difference | undefined,
  second: TestResult,
): string[] {
  const outcome = second.outcome === "valid"
    ? "passed"
    : `ended with "${problemText(second)}"`;
  const messages = difference?.messages.map((message, i) =>
    `  ${["first run: ", "second run:"][i]} ${
      message === undefined
        ? "no further message"
        : `${(message.sentUs / 1e6).toFixed(6)} s  ${
          message.line.slice(0, MAX_LINE)
        }`
    }`
  );
  return [
    `This failure is not repeatable: a second run differed, and ${outcome}.`,
    ...messages
      ? [
        `Message ${difference!.index + 1} is the first that differs:`,
        ...messages,
      ]
      : [],
    "The program may depend on something that Gyre doesn't control, such as a file.",
  ];
}

/** Renders the report of a test as one self-contained HTML file. */
import type { Diagnosed, Diagnosis } from "../../diagnosis/diagnose.ts";
import { entriesOf } from "../../../testing/explain/messages/subject.ts";
import { FOR_SWITCH_LINE } from "../../diagnosis/words/switch_lines.ts";
import type { TestOptions } from "../../runner/options.ts";
import type { TestResult } from "../../runner/result.ts";
import { tableOf } from "../../runner/trace.ts";
import { conflictChart } from "../diagram/conflict_chart.ts";
import { sequence } from "../diagram/sequence.ts";
import { arrowsOf, periodsOf } from "../evidence/arrows.ts";
import { codeMarksOf, type SourceMark } from "../evidence/code_marks.ts";
import { type FoundLines, toldRun } from "../evidence/told_run.ts";
import { plainText } from "../text/event_words.ts";
import { lineCaveats, lockCaveats } from "../text/place_lines.ts";
import { requestCount, sizeText } from "../text/short_run.ts";
import type { LogLine } from "../text/timeline.ts";
import { chartsOf } from "./charts.ts";
import { Excerpts } from "./excerpts.ts";
import { figuresPane } from "./figures_pane.ts";
import {
  folded,
  type Invocation,
  namesOf,
  pane,
  type Report,
  reportHtml,
  roomBelow,
  uncheckedPane,
} from "./first_screen.ts";
import { type Content, Html, markup } from "../../../util/html.ts";
import { playerPart } from "./player.ts";
import { hiderOf } from "./secrets.ts";
import { selectionOf } from "./selection.ts";
import { uncheckedOf, verdictOf } from "./test_verdict.ts";
import { trafficParts } from "./traffic_part.ts";

/** A report's contents besides the result. */
export interface ReportContext {
  summary: Diagnosed;
  options: TestOptions;
  invocation: Invocation;
  commands: Report["commands"];
  /** The verdict as `--verbose` prints it. */
  text: readonly string[];
  /** The facts that come from other runs of a search. */
  remarks?: readonly string[] | undefined;
  /** The kinds of bugs that a search could not find. */
  unchecked?: readonly string[] | undefined;
  /** The result of a repeat, if there was one. */
  found?: FoundLines | undefined;
  /** The end of each node's log, by node id. */
  logs: Readonly<Record<string, string>>;
  /** The log lines for the player. */
  logLines?: readonly LogLine[];
}

const NO_REPEAT =
  "Gyre has not looked for lines: it skips that in a table, and after Ctrl-C. The command “Repeat this run” looks for them.";

/** Returns the report as HTML. */
export async function reportPage(
  result: TestResult,
  context: ReportContext,
): Promise<string> {
  const { summary, options, invocation, commands, found, logs } = context;
  const { diagnosis } = summary;
  const excerpts = new Excerpts({ ...options, ...invocation });
  const told = toldRun({ result, diagnosis, found });
  const marks = codeMarksOf(told.result, told.diagnosis, found?.lines);
  const isPass = summary.passed && !summary.stuck;
  const { unchecked = isPass ? uncheckedOf(result, options, diagnosis) : [] } =
    context;
  // A missed limit is shown by its figures.
  const isOverLimit = summary.limits.some(({ met }) => !met);
  const table = tableOf(told.result);
  const arrows = isPass || isOverLimit ? [] : arrowsOf(table, told.diagnosis);
  const messages = arrows.map(({ m }) => table.at(m)!);
  const verdict = verdictOf(result, options, summary, context.remarks, found);
  const room = roomBelow(verdict);
  const { views, style } = await selectionOf(messages, found, excerpts, room);
  const caveats = caveatsOf(result, marks, context);
  const code = await excerpts.show(marks, room - caveats.length);
  return reportHtml({
    ...verdict,
    invocation,
    facts: factsOf(result, context),
    panes: isPass ? [figuresPane(summary), uncheckedPane(unchecked)] : [
      codePane(code, caveats, views, found),
      messages.length > 0
        ? messagesPane(
          sequence(arrows, periodsOf(told.result, messages)),
          found,
        )
        : summary.verdict === "valid" && figuresPane(summary),
    ],
    style,
    commands,
    sections: {
      "The lines of the hints": isPass && marks.length > 0 && code,
      "The operations that conflict": conflictPart(told.result, told.diagnosis),
      [found?.other ? "All messages of the first run" : "All messages"]:
        new Html(
          playerPart(
            result,
            options.nodeIds,
            diagnosis,
            context.logLines,
            hiderOf(invocation),
          ),
        ),
      ...trafficParts(summary.traffic),
      ...chartsOf(result),
      "Text and logs": [
        folded(
          result.isShort ? "The verdict and the timeline" : "The verdict",
          excerpts.withoutForeignCode(context.text).join("\n"),
        ),
        options.nodeIds.filter((node) => Object.hasOwn(logs, node))
          .map((node) => folded(`The log of ${node}`, logs[node]!)),
      ],
    },
  });
}

function factsOf(
  { isShort, history, causedFaults }: TestResult,
  { summary, options, invocation }: ReportContext,
): Report["facts"] {
  const { challenge, workload, seed, virtualMs, figures } = summary;
  const requests = isShort ? requestCount(history) : figures.operations;
  return [
    ...namesOf(challenge, workload, invocation),
    isShort ? "gyre sim" : "gyre test",
    virtualMs === undefined ? undefined : "virtual time",
    `seed ${seed}`,
    sizeText(options.nodeIds.length, requests, causedFaults.length),
  ];
}

/** @param views The views of the messages that the reader can select. */
function codePane(
  code: Html,
  caveats: readonly string[],
  views: readonly Html[],
  found: FoundLines | undefined,
): Html {
  const { sent = [], frequent = [], neverRan = [] } = found?.lines ?? {};
  const isObserved = sent.length + frequent.length + neverRan.length > 0;
  return pane(
    "code",
    markup`<h2>Your code</h2>${
      isObserved &&
      markup`<span class="soft failure">The mistake may be before these lines, or in a function that they call.</span>`
    }${
      views.length > 0 &&
      markup`<label class="button small back" for="failure">Back to the failure</label>`
    }`,
    markup`<div class="view failure">${code}<p class="soft">${
      plainText(caveats.join(" "))
    }</p></div>${views}`,
  );
}

/** Says why there are no lines, or what limits they have. */
function caveatsOf(
  result: TestResult,
  marks: readonly SourceMark[],
  { found, options, summary: { diagnosis } }: ReportContext,
): string[] {
  const { threadSwitch, races = [] } = result;
  const forLines = races.find(({ forLines }) => forLines)?.forLines;
  const caveats = [
    ...lockCaveats(result, diagnosis, found?.lines),
    ...found ? lineCaveats(found.lines, marks) : [],
    ...!found && options.named && diagnosis.needsLines ? [NO_REPEAT] : [],
    ...threadSwitch?.place && !threadSwitch.place.frames[0]?.line
      ? [FOR_SWITCH_LINE]
      : [],
    ...forLines ? [`For the files and lines of a data race, ${forLines}.`] : [],
  ];
  return marks.length + caveats.length > 0
    ? caveats
    : ["Gyre knows no line of your code for this run."];
}

function messagesPane(diagram: Html, found: FoundLines | undefined): Html {
  return pane(
    "messages",
    markup`<h2>Messages</h2><span class="soft">An excerpt. Select a message to see ${
      found?.senders?.stacks.length ? "its code" : "all of it"
    }.</span>
<input type="radio" name="shown" id="failure" value="" aria-label="The lines of the failure" checked>`,
    diagram,
  );
}

/** Draws the operations that are not linearizable. */
function conflictPart({ history }: TestResult, diagnosis: Diagnosis): Content {
  const operations = entriesOf(history, diagnosis.operations);
  return diagnosis.notes.some(({ kind }) => kind === "conflict") &&
    markup`<p>Each operation must take effect at one moment between its request and its reply.
No such moment explains the red one. Time is not to scale.</p>
<div class="wide">${new Html(conflictChart(operations))}</div>`;
}

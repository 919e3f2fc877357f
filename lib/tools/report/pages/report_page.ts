/**
 * Renders the report of a test as one self-contained HTML file. The first
 * screen shows the diagnosis. The sections below it show the run itself: its
 * messages, charts and logs.
 */
import { lookUpOperations } from "../../../testing/causes/messages/subject.ts";
import { type Content, Html, markup } from "../../../testing/util/html.ts";
import type { Diagnosed, Diagnosis } from "../../diagnosis/diagnose.ts";
import type { EndedRun } from "../../diagnosis/examine.ts";
import type { Story } from "../../diagnosis/story/story.ts";
import type { TestResult } from "../../runner/result.ts";
import { conflictChart } from "../diagram/conflict_chart.ts";
import type { Invocation } from "../invocation.ts";
import { verdictText } from "../story/story.ts";
import { PLAIN } from "../terminal/verdict_colour.ts";
import { drawCharts } from "./charts.ts";
import { folded, type Report, reportHtml } from "./first_screen.ts";
import { playerPart } from "./player.ts";
import { createHider } from "../secrets/hider.ts";
import { hideInTimeline } from "../secrets/shared_result.ts";
import { storyScreen } from "./story_screen.ts";
import { trafficParts } from "./traffic_part.ts";

/** A report's contents besides the diagnosis. */
export interface ReportContext
  extends Pick<EndedRun, "result" | "options" | "logs"> {
  invocation: Invocation;
  commands: Report["commands"];
  /**
   * The result of the second run in which Gyre looked for source lines, if the
   * verdict describes that run.
   */
  repeat?: TestResult | undefined;
  /** The diagnosis from before that second run. The player shows the first run. */
  firstDiagnosis?: Diagnosis | undefined;
  /** The end of each node's log, by node id. */
  logEnds: Readonly<Record<string, string>>;
}

/** Returns the report as HTML. */
export async function reportPage(
  run: Diagnosed,
  context: ReportContext,
): Promise<string> {
  const { result, options, logs, invocation, commands, repeat } = context;
  const { diagnosis } = run;
  const screen = await storyScreen(run, invocation);
  const hider = createHider(invocation);
  const conflict = conflictPart(repeat ?? result, diagnosis.story);
  const playerTitle = repeat ? "All messages of the first run" : "All messages";
  const player = playerPart(
    result,
    options.nodeIds,
    context.firstDiagnosis ?? diagnosis,
    logs.lines,
    hider,
  );
  const verdict = verdictText(hideInTimeline(run, hider), {
    isVerbose: true,
    isShared: true,
    paint: PLAIN,
  });
  return reportHtml({
    ...screen,
    commands,
    sections: {
      ...screen.sections,
      "The operations that conflict": conflict,
      [playerTitle]: new Html(player),
      ...trafficParts(run.traffic),
      ...drawCharts(result),
      "Text and logs": textPart(verdict, context),
    },
  });
}

/** Returns the terminal's verdict and the nodes' logs, each of which the reader can unfold. */
function textPart(
  verdict: readonly string[],
  { result, options, logEnds }: ReportContext,
): Content {
  const title = result.isShort ? "The verdict and the timeline" : "The verdict";
  const logByNode = new Map(Object.entries(logEnds));
  const logs = options.nodeIds.map((node) => {
    const log = logByNode.get(node);
    return log === undefined ? "" : folded(`The log of ${node}`, log);
  });
  return [folded(title, verdict.join("\n")), logs];
}

/** Draws the operations that are not linearizable. */
function conflictPart({ history }: TestResult, story: Story): Content {
  const operations = lookUpOperations(history, story.drawnOperations);
  if (operations.length === 0) return "";
  return markup`<p>Each operation must take effect at one moment between its request and its reply.
No such moment explains the red one. Time is not to scale.</p>
${conflictChart(operations)}`;
}

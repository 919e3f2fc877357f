/** Reports for tests, without processes. */
import { endedRun } from "../verdict_lines.ts";
import {
  type ReportContext,
  reportPage,
} from "../../../lib/tools/report/pages/report_page.ts";
import type { TestOptions } from "../../../lib/tools/runner/options.ts";
import type { TestResult } from "../../../lib/tools/runner/result.ts";
import { tableOf } from "../../../lib/tools/runner/trace.ts";
import { testProgram } from "../runner/test_program.ts";
import {
  diagnose,
  type Diagnosed,
} from "../../../lib/tools/diagnosis/diagnose.ts";
import type { FoundLines } from "../../../lib/tools/diagnosis/story/create_story.ts";
import type { EndedRun } from "../../../lib/tools/diagnosis/examine.ts";
import { TimedLogs } from "../../../lib/tools/report/store/timed_logs.ts";

export interface Tested {
  result: TestResult;
  options: TestOptions;
  summary: Diagnosed;
}

/** Diagnoses a test again, with the result of a repeat. */
export function withLines(
  { result, options, summary }: Tested,
  found: FoundLines | undefined,
  facts: Partial<EndedRun> = {},
): Diagnosed {
  const { challenge, strict } = summary;
  return diagnose(
    endedRun(result, options, { challenge, strict, ...facts }),
    found,
  );
}

export function reportOf(
  tested: Tested,
  { found, ...context }: Partial<ReportContext & EndedRun> & {
    found?: FoundLines;
  } = {},
): Promise<string> {
  const { result, options } = tested;
  const { traffic } = tested.summary;
  const run = {
    ...withLines(tested, found, context),
    ...traffic && { traffic },
  };
  return reportPage(run, {
    result,
    options,
    invocation: { gyre: "gyre", program: undefined, startedMs: Infinity },
    repeat: found?.other?.result,
    commands: {},
    logs: new TimedLogs(),
    logEnds: {},
    ...context,
  });
}

/** Returns the text of each element with a class, without its tags. */
export function textsOf(html: string, tag: string, name: string): string[] {
  const element = RegExp(`<${tag} class="${name}[ "][^]*?</${tag}>`, "g");
  return [...html.matchAll(element)].map(([text]) =>
    text.replace(/<[^>]*>/g, " ").replace(/\s+/g, " ").trim()
      .replaceAll("&quot;", '"').replaceAll("&lt;", "<")
  );
}

/** Returns the rows of a report's diagram, without their times. */
export function rowsOf(html: string): string[] {
  const rows = html.replace(/<time>.*?<\/time>/g, "")
    .replace(/<label( class="step[^]*?<\/)label>/g, "<div$1div>");
  return textsOf(rows, "div", "step");
}

/** The source that {@linkcode lostValue} pretends to have. */
export const SOURCE = `def on_broadcast(node, request):
    """Passes a value on,
    but only once."""
    for peer in node.peers:
        node.send(peer, request)
    node.reply(request)

def retry(node):
    for peer, request in node.unacknowledged:
        node.send(peer, request)
        node.count += 1

SECRET = "not near a marked line"

def on_read(node, request):
    node.reply(request, messages=node.values)
`;

/**
 * Plays challenge 3c with nodes that never retry, and adds the lines that a repeat would find.
 *
 * @param file The path of {@linkcode SOURCE}.
 * @param type The type of the messages between nodes.
 */
export async function lostValue(file: string, type = "tell", fields = {}) {
  const { result, options, text: _, ...summary } = await testProgram(
    "3c --time-limit 2 --recovery-time 1",
    (node) => {
      const messages: number[] = [];
      return (body) => {
        if (body["type"] === "read") return { messages };
        if (body["message"] === undefined) return {};
        messages.push(body["message"]);
        if (body["type"] === type) return new Promise(() => {});
        for (const peer of node.peers) {
          node.send(peer, { type, message: body["message"], ...fields });
        }
        return {};
      };
    },
  );
  const at = (line: number) => ({ file, line, code: "…" });
  const types = [type, "broadcast_ok", "read_ok"];
  const byMessage = result.setUp!.concat(result.messages).map(({ line }) => {
    const index = types.indexOf(JSON.parse(line).body.type);
    return index < 0 ? undefined : index;
  });
  const { m, src, dest } = tableOf(result).at(summary.diagnosis.marks[0]!.m)!;
  const lost = { m, src, dest, type };
  const found: FoundLines = {
    lines: {
      sent: [{ ...lost, role: "lost", stack: [at(5)] }],
      neverRan: [{ ...at(10), lastLine: 11 }],
      ...{ frequent: [], stuck: [] },
    },
    senders: { stacks: [[at(5)], [at(6)], [at(16)]], byMessage },
  };
  return {
    tested: {
      result,
      options: { ...options, named: { bin: file, args: [] } },
      summary,
    },
    found,
  };
}

/** Facts about the source lines that a repeat has found. A mark's text is "label: text (brief)". */
import { basename } from "node:path";
import type { Place } from "../../../../lib/tools/languages/shared/place.ts";
import { isRounded } from "../../stored_run.ts";
import { codeAt, type Facts, marksLine, says } from "../fact.ts";
import {
  asked,
  hasArrived,
  internal,
  rejectedLines,
  sent,
} from "../queries.ts";
import type { Message, Run } from "../run.ts";
import { belongsTo } from "./marks.ts";
import { hasLine, isInLog } from "./threads.ts";

function sentFrom(place: Place, run: Run): Message[] {
  const fits = run.stacks.map((stack) => hasLine(stack, place));
  return run.messages.filter(({ stack = -1 }) => fits[stack]);
}

/** Returns the stacks of the messages, and those that the repeat's observer has reported. */
function allStacks(
  { stacks, results: { lines, threadSwitch } }: Run,
): (readonly Place[])[] {
  const reports = [
    lines?.stuck,
    lines?.unreleased,
    lines?.end,
    lines?.uncaught,
    lines?.sent.filter(({ role }) => role === "rejected"),
  ].flat();
  return [
    ...stacks,
    ...reports.map((one) => one?.stack ?? []),
    threadSwitch?.place?.frames ?? [],
  ];
}

function fitsBrief(
  brief: string,
  { body: { type = "(no type)" } }: Message,
): boolean {
  const byHandler = type === "error"
    ? "This handler ended with an error"
    : `This handler returned "${type}"`;
  return brief === `Sent "${type}"` || brief === byHandler;
}

/** Returns the words around a message that its role allows. The role has its own check. */
function wordsFor(role: string, { src }: Message): string {
  const words: Record<string, string> = {
    lost: "lost",
    missed: "lost",
    reply: "reply",
    kept: "RPC",
    carrier: "which had the value",
    receipt: `after ${src} got the message`,
    last: "after which the client got no reply",
    slow: "which was the longest step of the slowest value",
  };
  return words[role] ?? "";
}

export const LINES = {
  "sent": {
    fact: "The stack of the described marked message has this line.",
    checks: [
      marksLine(
        'Sent here: The reply "{type}" to operation {op} ({brief})',
        (place, run, { type, op, brief }) =>
          sentFrom(place, run).some((one) =>
            one.request?.op === +op && one.body.type === type &&
            fitsBrief(brief, one)
          ),
      ),
      marksLine(
        'Sent here: The [{before} ]"{type}" from {src} to {dest}[ during operation {op}][, {after}] ({brief})',
        (place, run, parts) =>
          run.marks.some(({ m, role }) => {
            const one = sent(run, parts).find((message) => message.m === m);
            return one && sentFrom(place, run).includes(one) &&
              fitsBrief(parts.brief, one) &&
              wordsFor(role, one) === parts.before + parts.after &&
              (!parts.op || belongsTo(one, parts.op, run));
          }),
      ),
      marksLine(
        "Sent here: The wrong output of {node} (<Printed the wrong output|This handler returned the wrong reply>)",
        (place, run, { node }) =>
          run.results.rejectedOutput.some(({ nodes }) => nodes[0] === node) &&
          run.results.lines?.sent.some(({ role, stack }) =>
            role === "rejected" && hasLine(stack, place)
          ),
      ),
      marksLine(
        "Sent here: The first copy of the wrong output of {node} (Printed the first copy)",
        (place, run, { node }) =>
          sentFrom(place, run).some(({ src, body }) =>
            src === node &&
            rejectedLines(run, node).some((line) =>
              line.includes(`"${body.type}"`)
            )
          ),
      ),
      // The sender of an arrow has no further words.
      says(
        "Sent here",
        (run, _, { place, mark }) =>
          place && sentFrom(place, run).some(({ m }) => m === mark?.m),
      ),
    ],
  },
  "frequent": {
    fact:
      "This line sent so many messages of the type, which are that share of all without a client.",
    checks: [
      marksLine(
        `Sent here: {number} messages "{type}", {count} % of the nodes' traffic (Sent {number} messages "{type}", {count} % of the nodes' traffic)`,
        (place, run, { number, type, count }) => {
          const said = Number(number.replaceAll(",", ""));
          const own = sentFrom(place, run).filter(({ body }) =>
            body.type === type
          );
          return own.length >= said &&
            isRounded(count, 100 * said / internal(run).length);
        },
      ),
    ],
  },
  "caller": {
    fact:
      "A stored stack has this line outside the named one, or a log has both.",
    checks: [
      marksLine(
        "Leads to: {file}:{count} (Leads to <line |{file}:>{count})",
        (place, run, { file, count }) => {
          const isInStack = allStacks(run).some((stack) => {
            const at = stack.findIndex((one) =>
              one.line === +count && basename(one.file ?? "") === basename(file)
            );
            return at >= 0 && hasLine(stack.slice(at + 1), place);
          });
          return isInStack ||
            run.nodes.some((node) =>
              isInLog(place, run, node) &&
              isInLog({ file, line: +count }, run, node)
            );
        },
      ),
    ],
  },
  "handles": {
    fact:
      "The node left a request of that type unanswered, and the observer has this line as its handler.",
    except: "the observer's report",
    checks: [
      marksLine(
        'Handled here: {node} did not reply to "{type}" (This handler sent no reply)',
        (place, run, { node, type }) =>
          asked(run, node, type).some((one) => hasArrived(one) && !one.reply) &&
          run.results.lines?.stuck.some(({ handles, stack }) =>
            handles === type && hasLine(stack, place)
          ),
      ),
    ],
  },
  "never-ran": {
    fact: "No stored stack has a line of this block.",
    except: "code that ran without sending or waiting",
    checks: [
      marksLine(
        "Never ran",
        ({ file, line = 0, lastLine = line }, run) =>
          !allStacks(run).flat().some((one) =>
            one.file === file && line <= Number(one.line) &&
            Number(one.line) <= lastLine
          ),
      ),
    ],
  },
  "growth": {
    fact: "The line exists, and has the variable that is said to grow.",
    except: "the growth, because `gyre leaks` stores no story and no messages",
    checks: [
      marksLine(
        "Assigned here: {variable}: {growth}",
        (place, run, { variable }) =>
          codeAt(place, run).includes(variable.replace(/.*\./, "")),
      ),
    ],
  },
} satisfies Facts;

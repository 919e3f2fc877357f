/**
 * Suggests fixes for common beginners' mistakes. The verdict already describes
 * the symptom.
 */
import { contains } from "../../diagnosis/messages/relevance.ts";
import type { Remedy } from "../../diagnosis/detectors/remedy.ts";
import {
  clientOf,
  isInternal,
  Traffic,
} from "../../diagnosis/messages/table.ts";
import { USAGE } from "../../runner/log_errors.ts";
import type { TestResult } from "../../runner/result.ts";
import { eventsOf } from "../../runner/trace.ts";
import { allAdvice } from "../../runtimes/runtimes.ts";
import { ErrorCode } from "../../util/errors.ts";
import { problemsOf } from "../../diagnosis/test_causes.ts";
import { fixNotes } from "../../diagnosis/words/fix_words.ts";
import type { Note } from "../../diagnosis/words/note.ts";

/** The line for a program that has printed its usage. */
export const HOW_TO_PASS =
  "To pass arguments or variables, test one challenge at a time: gyre test 1 --bin PROGRAM --env NAME=VALUE -- ARGUMENTS";

/** Returns the notes with the fix, if the run shows one of these mistakes. */
export function beginnerMistakeNotes(result: TestResult): Note[] {
  const { node, text: crash = "" } =
    result.pipeEvents.find(({ e }) => e === "exit") ?? {};
  if (result.history.length === 0 && USAGE.test(crash)) {
    return [{ text: HOW_TO_PASS }];
  }
  const last = result.messages.findLast((one) =>
    one.dest === node && isInternal(one) && one.arrivedUs !== undefined
  );
  // An error that quotes a message with a type is about another message.
  const isComplaint = /["'`]type["'`]|no handler/i.test(crash) &&
    !/"type":\s*"\w/.test(crash);
  if (last && isComplaint && !/"type"\s*:/.test(last.line)) {
    return [
      {
        label: "Cause",
        text: `${last.src} sent ${node} a message without 'type'.`,
      },
      ...fixNotes({ kind: "add-type" }),
    ];
  }
  // If a node never answered "init", look in its log: its main loop may have
  // caught the error instead of crashing.
  const setUp = result.findings.find(({ kind }) => kind === "no-set-up");
  const [silent] = setUp?.nodes ?? [];
  const error = silent ? result.warnings[silent] ?? "" : crash;
  const [fix] = allAdvice("fixFor").flatMap((fixFor) => fixFor(error) ?? []);
  if (fix !== undefined) return [{ label: "Fix", text: `${fix}.` }];
  if (/key ?does ?not ?exist/i.test(crash)) {
    return fixNotes(remedyForMissingKey(result, node!));
  }
  return fixNotes(remedyForOverdue(result) ?? remedyForErrorReply(result));
}

/** Only an addition can be answered early. Other requests need their result first. */
function remedyForOverdue(
  { history, faults, messages }: TestResult,
): Remedy | undefined {
  const { goneClient, atUs: repliedUs = 0 } = faults[0] ?? {};
  const add = history.findLast((one) => clientOf(one) === goneClient);
  if (!add?.unanswered || add.f !== "add") return undefined;
  const hasWaited = messages.some(({ src, dest, lost, sentUs, line }) =>
    src === add.node && lost !== undefined && !dest.endsWith("-kv") &&
    add.invokedAt * 1000 <= sentUs &&
    sentUs < Math.min(repliedUs, add.completedAt * 1000) &&
    contains(JSON.parse(line).body, add.value)
  );
  return hasWaited ? { kind: "reply-first" } : undefined;
}

/** Only the clients of registers expect a store's error 20. */
function remedyForErrorReply(result: TestResult): Remedy | undefined {
  const { history } = result;
  const [index] = problemsOf(result)[0]?.operations ?? [];
  const entry = history.find((one) => one.index === index);
  const isRegister = history.some(({ f }) => f === "write" || f === "cas");
  return entry?.code === ErrorCode.keyDoesNotExist && !isRegister
    ? remedyForMissingKey(result, entry.node, entry.completedAt)
    : undefined;
}

/** Finds the request for which a node last got error 20 from a store. */
function remedyForMissingKey(
  { messages, setUp = [] }: TestResult,
  node: string,
  untilMs: number = Infinity,
): Remedy | undefined {
  const own = [...setUp, ...messages].filter(({ src, dest }) =>
    src === node && dest.endsWith("-kv") || dest === node && src.endsWith("-kv")
  );
  const traffic = new Traffic(eventsOf(own, []));
  const error = traffic.messages.findLast(({ body, arrivals, arrivedMs }) =>
    body["code"] === ErrorCode.keyDoesNotExist && arrivals > 0 &&
    arrivedMs <= untilMs
  );
  const request = traffic.at(error?.request);
  return request &&
    { kind: request.body.type === "cas" ? "create-key" : "start-empty" };
}

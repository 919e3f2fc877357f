/** Chooses the messages that a report's player marks as part of the failure. */
import { isFailingGrade } from "../../diagnosis/analysis/ending.ts";
import type { Diagnosis } from "../../diagnosis/diagnose.ts";
import type { Arrow } from "../../diagnosis/story/story.ts";
import type { SentMessage } from "../../runner/network.ts";
import type { TestResult } from "../../runner/result.ts";
import { plainText } from "../../util/plain_text.ts";

/** The blamed messages of a run, with labels such as "lacks the value 1". */
export type BlameLabels = ReadonlyMap<SentMessage, string>;

/**
 * Returns the messages that a diagnosis blames, or else those that it suspects.
 * The player has no messages of the set-up, so they are left out.
 */
export function findBlamed(
  { messages, setUp = [] }: Pick<TestResult, "messages" | "setUp">,
  { grade, marks, story }: Pick<Diagnosis, "grade" | "marks" | "story">,
): BlameLabels {
  const labels = new Map<SentMessage, string>();
  // The story of any other run shows a hint, which is no failure.
  const hasFailed = isFailingGrade(grade);
  // The numbers of a repeat's messages mean nothing in this run.
  if (!hasFailed || story.run === "repeat") return labels;
  // A message that is shown only as context may have been lost by chance.
  const isChance = (arrow: Arrow) =>
    isOnlyLost(arrow) &&
    marks.some(({ m, role }) => m === arrow.m && role === "context");
  const blamed = story.arrows
    .filter((arrow) => arrow.isBlamed && !isChance(arrow));
  const arrows = blamed.length > 0 ? blamed : story.arrows.filter(isSuspect);
  for (const arrow of arrows) {
    const message = messages[arrow.m - setUp.length];
    if (message !== undefined) labels.set(message, labelOf(arrow));
  }
  return labels;
}

function isOnlyLost({ labels }: Arrow): boolean {
  return labels.every(({ kind }) => kind === "lost" || kind === "similar");
}

/**
 * Whether a message is one of several replies that contradict each other, or one
 * of a node's last inputs before its crash.
 */
function isSuspect({ labels, precedesCrash = false }: Arrow): boolean {
  return precedesCrash || labels.some(({ kind }) => kind === "operation");
}

function labelOf({ labels, precedesCrash, dest }: Arrow): string {
  const texts = labels.map(({ text }) => text);
  if (precedesCrash) texts.push(`reached ${dest} before its crash`);
  return plainText(texts.join(", "));
}

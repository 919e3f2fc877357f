/** Chooses the messages that a report's player marks as part of the failure. */
import type { Diagnosis } from "../../diagnosis/diagnose.ts";
import type { Arrow } from "../../diagnosis/story/story.ts";
import type { SentMessage } from "../../runner/network.ts";
import type { TestResult } from "../../runner/result.ts";
import { plainText } from "../../../util/plain_text.ts";

/** The blamed messages of a run, with labels such as "lacks the value 1". */
export type BlameLabels = ReadonlyMap<SentMessage, string>;

/**
 * Returns the messages that a diagnosis blames. The player has no messages of
 * the set-up, so they are left out.
 */
export function findBlamed(
  { messages, setUp = [] }: Pick<TestResult, "messages" | "setUp">,
  { marks, story }: Pick<Diagnosis, "marks" | "story">,
): BlameLabels {
  const blamed = new Map<SentMessage, string>();
  // The numbers of a repeat's messages mean nothing in this run.
  if (story.run === "repeat") return blamed;
  const isContext = ({ m }: Arrow) =>
    marks.some((mark) => mark.m === m && mark.role === "context");
  for (const arrow of story.arrows) {
    const message = messages[arrow.m - setUp.length];
    // A message that is shown only as context may have been lost by chance.
    const isChance = isContext(arrow) && isOnlyLost(arrow);
    if (message === undefined || !arrow.isBlamed || isChance) continue;
    const label = arrow.labels.map(({ text }) => text).join(", ");
    blamed.set(message, plainText(label));
  }
  return blamed;
}

function isOnlyLost({ labels }: Arrow): boolean {
  return labels.every(({ kind }) => kind === "lost" || kind === "similar");
}

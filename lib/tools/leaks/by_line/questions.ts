/** The questions that a run with probes asks. Each gets clusters of its own. */

/**
 * - "healthy": does memory grow without faults or new data?
 * - "lost": do lost messages leave memory behind?
 * - "outage": does memory grow while the network stays down?
 */
export const QUESTIONS = ["healthy", "lost", "outage"] as const;

/**
 * These follow only if a `ReplyTrial` has seen growth.
 * - "late": does a reply leave memory behind if it comes after its timeout?
 * - "repeated": does a second copy of a reply?
 */
export const REPLY_QUESTIONS = ["late", "repeated"] as const;
export type ReplyQuestion = typeof REPLY_QUESTIONS[number];
export type Question = typeof QUESTIONS[number] | ReplyQuestion;

export function isAboutReplies(
  question: Question,
): question is ReplyQuestion {
  return REPLY_QUESTIONS.some((name) => name === question);
}

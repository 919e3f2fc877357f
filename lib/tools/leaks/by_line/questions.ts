/**
 * The questions that a leak check asks about a program with a memory probe.
 * Each question is answered by a run on clusters of its own.
 */

/**
 * The questions that every check asks:
 *
 * - "healthy": does memory grow without faults or new data?
 * - "lost": do lost messages leave memory behind?
 * - "outage": does memory grow while the network stays down?
 */
export const QUESTIONS = ["healthy", "lost", "outage"] as const;

/**
 * The questions that follow only if memory has grown in a short trial with late
 * and repeated replies:
 *
 * - "late": does a reply leave memory behind if it comes after its timeout?
 * - "repeated": does a second copy of a reply leave memory behind?
 */
export const REPLY_QUESTIONS = ["late", "repeated"] as const;
export type ReplyQuestion = typeof REPLY_QUESTIONS[number];
export type Question = typeof QUESTIONS[number] | ReplyQuestion;

/** Whether a question is one of `REPLY_QUESTIONS`. */
export function isAboutReplies(
  question: Question,
): question is ReplyQuestion {
  return REPLY_QUESTIONS.some((name) => name === question);
}

/**
 * Lists the rules that turn a node's stacks into notes and marked source lines.
 */
import type { StackRule } from "./rule.ts";
import { MUTUAL_WAIT } from "./mutual_wait.ts";
import { THREAD_SWITCH } from "./thread_switch.ts";
import { CRASH } from "./crash.ts";
import { ERROR_ELSEWHERE, LOGGED_ERROR, UNCAUGHT_ERROR } from "./errors.ts";
import { FORGOTTEN_LOCK } from "./forgotten_lock.ts";
import { NESTED_LOCK } from "./nested_lock.ts";
import { STUCK_THREADS } from "./stuck_threads.ts";
import { REPEAT_LINES } from "./repeat_lines.ts";
import { CALLBACK_LINES } from "./callback_lines.ts";
import { DATA_RACE } from "./data_race.ts";

/**
 * All rules. A verdict shows their notes and their source lines in this order.
 */
export const STACK_RULES: readonly StackRule[] = [
  MUTUAL_WAIT,
  THREAD_SWITCH,
  CRASH,
  UNCAUGHT_ERROR,
  LOGGED_ERROR,
  CALLBACK_LINES,
  // The line that took a lock matters more than those that wait for it.
  NESTED_LOCK,
  FORGOTTEN_LOCK,
  STUCK_THREADS,
  REPEAT_LINES,
  ERROR_ELSEWHERE,
  DATA_RACE,
];

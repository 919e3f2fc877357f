/** The type of the functions that emulate system calls. */
import type { Outcome } from "../outcome.ts";
import type { Thread } from "../tasks.ts";
import type { CallName } from "../x86_64.ts";

/** Decides on the system call at which a thread has stopped. */
export type Handler = (thread: Thread) => Outcome;

/** Handlers by the names of their system calls. */
export type Handlers = Partial<Record<CallName, Handler>>;

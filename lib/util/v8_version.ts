/** Differences between JavaScript engines. */

/** Whether this is V8 before 11.7, as in Node.js 20, or another engine of that time. */
export const isOldEngine: boolean = !("groupBy" in Object);

/** Differences between JavaScript engines. */

/**
 * Whether the engine predates V8 11.7, as in Node.js 20. The check looks
 * for `Object.groupBy`, which V8 11.7 added, so it also matches other old engines.
 */
export const isOldEngine: boolean = !("groupBy" in Object);

/** Recognizes the flags and the names of the programs that run scripts. */

/** A flag such as "--experimental-strip-types". */
export const TYPES_FLAG = /-types$/;
/** A flag of Deno for permissions, such as "-A" or "--allow-net". */
export const PERMISSION = /^(-q?[ARWNESIP]|--(allow-|deny-|permission-set))/;
/** The flags with which Node.js loads a module first. */
export const PRELOAD = /^(-r|--require|--import|--(experimental-)?loader)$/;
/** The flags in `PRELOAD` that take a CommonJS module. The others take an ES module. */
export const REQUIRE = /^(-r|--require)$/;
/** A flag and its module that may teach Node.js TypeScript. */
export const LOADER = /tsx|ts-node|loader|register|import/;
/** The name of a runner that teaches Node.js TypeScript. */
export const TYPESCRIPT_RUNNER = /(?<![.\w])(tsx|ts-node)\b/;

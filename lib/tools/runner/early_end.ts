/** The errors that end a test early. Each message gives the reason. */

/** A test can't go on, as after the crash of a node. */
export class TestFailure extends Error {}

/**
 * A test ends through no fault of a node: it can't be simulated, or isn't
 * needed.
 */
export class NoVerdict extends TestFailure {}

/**
 * A test ends after Ctrl-C or a flood. It has a verdict only if its history
 * already proves a failure.
 */
export class CutShort extends NoVerdict {}

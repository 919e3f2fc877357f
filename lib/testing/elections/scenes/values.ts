/** The values of a key that is written several times. */

const VERSION_STEP = 10_000;

/**
 * Returns the value that a key gets after `version` changes. No value occurs twice,
 * so a read shows which write it has seen. Key 7 gets 7, 10007, 20007 and so on.
 */
export function valueOf(key: number, version: number): number {
  return key + version * VERSION_STEP;
}

/** Random values for `--env`, with characters that shells, JSON and HTML escape. */
import fc from "../fast_check.ts";

/** Each value has this mark, which no quoting or escaping changes, and no Base64 has by chance. */
export const MARK = "Z_q9";
const PIECES = fc.constantFrom(..."'\"\\ \n$=<&é猫", "--", MARK);
export const VALUES = fc.tuple(fc.array(PIECES), fc.array(PIECES))
  .map(([before, after]) => [...before, MARK, ...after].join(""));

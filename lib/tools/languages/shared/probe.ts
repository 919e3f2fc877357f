/**
 * Defines the protocol of probes. A probe is code in a node that reports the
 * node's memory to `gyre leaks`. Twice a second, the probe checks the size of
 * the file that `GYRE_PROBE` names. When the file has grown, the probe collects
 * garbage, and writes a line for each site to stderr. Tabs separate the fields:
 *
 *     gyre-probe  OBJECTS  BYTES  FILE  LINE  NAME  CALLS  UNIT  DEPENDENCY  VARIABLE
 *     gyre-probe  end  RUNTIME
 *     gyre-probe  failed  REASON
 *
 * A site is the innermost line of the user's code, or else that of a library. Memory
 * that has neither belongs to the runtime, and is left out.
 */
import type { ProbeLine, Site } from "../runtime.ts";

/** The start of each line that a probe writes. */
export const PROBE_MARK = "gyre-probe\t";
/** This variable names the file that a probe watches. */
export const PROBE_VARIABLE = "GYRE_PROBE";
/** The name of the file whose growth asks for a report. It is in the folder of the probes. */
export const PROBE_FILE = "requests";
/** The time between a probe's checks of that file. */
export const PROBE_POLL_MS = 500;

/**
 * Parses a line of a node's log. Returns `undefined` if it is not from the
 * probe. A probe's line may start with a part of the node's own output.
 */
export function parseProbeLine(text: string): ProbeLine | undefined {
  const at = text.indexOf(PROBE_MARK);
  if (at === -1) return undefined;
  const [first, second = "", ...fields] = text
    .slice(at + PROBE_MARK.length).split("\t");
  if (first === "end") return { end: second };
  if (first === "failed") return { failed: second };
  const [file, line, name, calls, unit, dependency, variable] = fields;
  // An empty field is unknown.
  const site: Site = {};
  if (file) site.file = file;
  if (line) site.line = Number(line);
  if (name) site.name = name;
  if (calls) site.calls = calls;
  if (unit) site.unit = unit;
  if (dependency) site.dependency = dependency;
  if (variable) site.variable = variable;
  return { site, objects: Number(first), bytes: Number(second) };
}

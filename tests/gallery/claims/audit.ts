/** Checks a run's claims, and tests the checks themselves: each must refute a falsified claim. */
import { claimsOf, failedClaims, verdictOn } from "./check.ts";
import type { Check, Claim } from "./fact.ts";
import { type Run, runOf } from "./run.ts";
import { FACTS } from "./table.ts";

/** The kinds that the audited runs have claimed. */
export const reached = new Set<string>();
/** Each check is tested with the first claim that it accepts. */
const tested = new Set<Check>();

/** Returns a run in which strangers sent all messages, and which has no other record. */
export function blankRun(messages = 0): Run {
  const story = {
    problems: {},
    program: { bin: "" },
    notes: [],
    arrows: [],
    periods: [],
    places: [],
    functions: [],
  };
  const diagnosis = { story, values: [], counts: {} };
  const results: unknown = { command: "", rejectedOutput: [], diagnosis };
  const message = { t: 0, arrived: [], src: "x", dest: "y" };
  const events = Array.from(
    { length: messages },
    (_, m) => ({
      ...message,
      e: "send" as const,
      m,
      body: { type: `other-${m}` },
    }),
  );
  return runOf(results as Run["results"], { nodes: [] }, events);
}

/** Returns the texts in which one number is larger, or one node is another. */
function falsified(text: string): string[] {
  return [...text.matchAll(/\d[\d.]*/g)].map(({ index }) =>
    `${text.slice(0, index)}987${text.slice(index)}`
  );
}

function weaknessesOf(claim: Claim, run: Run): string[] {
  const entry = FACTS.get(claim.kind);
  const check = entry?.checks.find((one) =>
    !tested.has(one) && one(run, claim)
  );
  if (!entry || !check) return [];
  tested.add(check);
  if (check(blankRun((claim.mark?.m ?? 0) + 1), claim)) {
    return [`${claim.kind} holds in a blank run: ${claim.text}`];
  }
  if (entry.except) return [];
  return falsified(claim.text).filter((text) =>
    verdictOn({ ...claim, text }, run) === "true"
  )
    .map((text) => `${claim.kind} also accepts: ${text}`);
}

export function auditClaims(run: Run): string[] {
  const claims = claimsOf(run);
  for (const { kind } of claims) reached.add(kind);
  return [
    ...failedClaims(run),
    ...claims.flatMap((claim) => weaknessesOf(claim, run)).map((text) =>
      `Weak check: ${text}`
    ),
  ];
}

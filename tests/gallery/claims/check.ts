/** Lists the claims of a run, and checks each against the table. */
import type {
  Arrow,
  SourceMark,
} from "../../../lib/tools/diagnosis/story/story.ts";
import type { Statement } from "../../../lib/tools/diagnosis/words/note.ts";
import type { Claim } from "./fact.ts";
import type { Run } from "./run.ts";
import { FACTS, locateFact } from "./table.ts";

/** The kind of a hint's advice that no check knows. */
const UNKNOWN_FIX = "fix";
const CRASH_WITH_INPUTS = /^\S+ crashed: .*[Ii]ts last (\d+ )?input/;

function noteClaims(note: Statement, run: Run): Claim[] {
  // Only a search opens with plain lines.
  if (typeof note === "string") return [{ kind: "search", text: note }];
  const [text = "", fix] = note.text.split(" Fix: ");
  const rows = [...note.rows ?? [], ...note.evidence ?? []];
  const claim = { kind: note.kind, text, rows, label: note.label };
  if (fix === undefined) return [claim];
  // The fix at the end of a hint has no kind, so its words decide. The fact of an
  // example accepts any words.
  const unknown = { kind: UNKNOWN_FIX, text: fix };
  const [kind = unknown.kind] =
    FACTS.entries().find(([name, { checks }]) =>
      name !== "example" &&
      checks.some((check) => check(run, unknown) !== undefined)
    ) ?? [];
  return [claim, { kind, text: fix }];
}

function placeClaim(place: SourceMark): Claim {
  let text = place.label;
  if (place.text) text += `: ${place.text}`;
  if (place.brief) text += ` (${place.brief})`;
  return { kind: place.kind, text, place };
}

function markClaims(mark: Run["marks"][number]): Claim[] {
  const role = { kind: `role:${mark.role}`, text: "", mark };
  if (mark.operation === undefined) return [role];
  return [role, { kind: "owner", text: `operation ${mark.operation}`, mark }];
}

function arrowClaims(arrow: Arrow, run: Run): Claim[] {
  const mark = run.marks.find(({ m }) => m === arrow.m);
  const claims: Claim[] = [
    { kind: "arrow", text: "" },
    ...arrow.labels,
    ...arrow.senders.map(placeClaim),
  ];
  if (arrow.isBlamed) claims.push({ kind: "blame", text: "" });
  return claims.map((claim) => ({ ...claim, mark }));
}

function contrastClaims({ story }: Run): Claim[] {
  if (!story.problems.contrast) return [];
  const { rule, expected, headline, found } = story.problems.contrast;
  const text = [rule, `expected ${expected}`, headline].filter(Boolean).join(
    "; ",
  );
  return [
    { kind: "contrast", text, rows: found.map(({ part }) => `found ${part}`) },
    ...found.map(({ origin }) => ({ kind: "origin", text: origin })),
  ];
}

/** Returns the headline, if a timeline shows its example or the last inputs that it names. */
function exampleClaims({ story: { problems, arrows } }: Run): Claim[] {
  const { headline = "", details = [], contrast } = problems;
  const hasExample = contrast || CRASH_WITH_INPUTS.test(headline);
  if (!hasExample || arrows.length === 0) return [];
  // A dead thread takes the headline's place.
  const [, failedCheck] = /^The failed check: (.*)/.exec(`${details[0]}`) ?? [];
  return [{ kind: "example", text: failedCheck ?? headline }];
}

export function claimsOf(run: Run): Claim[] {
  const { opening, notes, caveats, remarks, arrows, places } = run.story;
  return [
    ...[...opening, ...notes, ...caveats, ...remarks].flatMap((note) =>
      noteClaims(note, run)
    ),
    ...run.marks.flatMap(markClaims),
    ...arrows.flatMap((arrow) => arrowClaims(arrow, run)),
    ...places.map(placeClaim),
    ...contrastClaims(run),
    ...exampleClaims(run),
  ];
}

export type Verdict = "true" | "false" | "unknown kind" | "unknown words";

export function verdictOn(claim: Claim, run: Run): Verdict {
  const entry = FACTS.get(claim.kind);
  if (entry === undefined) return "unknown kind";
  for (const check of entry.checks) {
    const isTrue = check(run, claim);
    if (isTrue !== undefined) return isTrue ? "true" : "false";
  }
  return "unknown words";
}

/** Describes each claim that is false, or has no check. */
export function failedClaims(run: Run): string[] {
  return claimsOf(run).flatMap((claim) => {
    const verdict = verdictOn(claim, run);
    if (verdict === "true") return [];
    const { kind, text, rows = [], mark, place } = claim;
    const isFalse = verdict === "false";
    return [
      `${isFalse ? "False" : "Unchecked"} claim: ${kind}: ${text}`,
      ...rows,
      mark && `at message ${mark.m}`,
      place && `at ${place.file}:${place.line}`,
      isFalse ? `needs: ${FACTS.get(kind)?.fact}` : describeMissingCheck(kind),
    ].filter(Boolean).join("\n    ");
  });
}

/** Says which check is missing, and where to add it. */
function describeMissingCheck(kind: string): string {
  const path = locateFact(kind);
  if (FACTS.has(kind)) {
    return `No check knows this sentence. Add one to the checks of "${kind}" in ${path}.`;
  }
  if (kind === UNKNOWN_FIX) {
    return `No check knows this advice. Add one to the fact of its Remedy in ${path}.`;
  }
  return `No check knows this kind. Add a fact for "${kind}" to a file in ${path}.`;
}

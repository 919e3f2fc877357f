/** The fact behind each kind of claim. A kind without an entry fails the type check. */
import type { ClaimKind } from "../../../lib/tools/diagnosis/words/claim_kind.ts";
import type { Fact, Facts } from "./fact.ts";
import { CALLBACKS } from "./facts/callbacks.ts";
import { COMMAND } from "./facts/command.ts";
import { CONTRASTS } from "./facts/contrast.ts";
import { COUNTS } from "./facts/counts.ts";
import { EXAMPLES } from "./facts/example.ts";
import { FLOODS } from "./facts/floods.ts";
import { LINES } from "./facts/lines.ts";
import { ARROWS, LABELS, ROLES } from "./facts/marks.ts";
import { PROOFS } from "./facts/proofs.ts";
import { RAFT } from "./facts/raft.ts";
import { REPLIES } from "./facts/replies.ts";
import { RESULTS } from "./facts/results.ts";
import { STALL } from "./facts/stall.ts";
import { STORES } from "./facts/stores.ts";
import { THREADS } from "./facts/threads.ts";
import { VALUES } from "./facts/values.ts";

const KINDS: Readonly<Record<ClaimKind, Fact>> = {
  ...VALUES,
  ...STORES,
  ...COUNTS,
  ...RAFT,
  ...STALL,
  ...FLOODS,
  ...REPLIES,
  ...RESULTS,
  ...PROOFS,
  ...CALLBACKS,
  ...LABELS,
  ...LINES,
  ...THREADS,
  ...COMMAND,
};

export const FACTS: ReadonlyMap<string, Fact> = new Map(
  Object.entries({ ...KINDS, ...ROLES, ...ARROWS, ...CONTRASTS, ...EXAMPLES }),
);

const FACTS_BY_FILE: Readonly<Record<string, Facts>> = {
  "callbacks.ts": CALLBACKS,
  "command.ts": COMMAND,
  "contrast.ts": CONTRASTS,
  "counts.ts": COUNTS,
  "example.ts": EXAMPLES,
  "floods.ts": FLOODS,
  "lines.ts": LINES,
  "marks.ts": { ...ARROWS, ...LABELS, ...ROLES },
  "proofs.ts": PROOFS,
  "raft.ts": RAFT,
  "replies.ts": REPLIES,
  "results.ts": RESULTS,
  "stall.ts": STALL,
  "stores.ts": STORES,
  "threads.ts": THREADS,
  "values.ts": VALUES,
};

/** Returns the path of the file that has a kind's fact, or else that of the folder for facts. */
export function locateFact(kind: string): string {
  const [file = ""] =
    Object.entries(FACTS_BY_FILE).find(([, facts]) => kind in facts) ?? [];
  return `tests/gallery/claims/facts/${file}`;
}

/** The fact behind each kind of claim. A kind without an entry fails the type check. */
import type { ClaimKind } from "../../../lib/tools/diagnosis/words/claim_kind.ts";
import type { Fact } from "./fact.ts";
import { COMMAND } from "./facts/command.ts";
import { CONTRASTS } from "./facts/contrast.ts";
import { FLOODS } from "./facts/floods.ts";
import { LINES } from "./facts/lines.ts";
import { ARROWS, LABELS, ROLES } from "./facts/marks.ts";
import { REPLIES } from "./facts/replies.ts";
import { RESULTS } from "./facts/results.ts";
import { STORES } from "./facts/stores.ts";
import { THREADS } from "./facts/threads.ts";
import { VALUES } from "./facts/values.ts";

const KINDS: Readonly<Record<ClaimKind, Fact>> = {
  ...VALUES,
  ...STORES,
  ...FLOODS,
  ...REPLIES,
  ...RESULTS,
  ...LABELS,
  ...LINES,
  ...THREADS,
  ...COMMAND,
};

export const FACTS: ReadonlyMap<string, Fact> = new Map(
  Object.entries({ ...KINDS, ...ROLES, ...ARROWS, ...CONTRASTS }),
);

/** The choice between Gyre's elections and those of Raft's paper. */
import type { VNode } from "preact";
import { addHistoryEntry } from "../page/links.ts";
import { frame, playing, recipe } from "../page/model.ts";
import { beginWithSameChanges } from "../page/repeated_changes.ts";
import { togglePlay } from "../page/run.ts";
import { isReplicated } from "../runs.ts";

/**
 * A folded checkbox that repeats a Raft run without PreVote and CheckQuorum.
 */
export function RaftRules(): VNode | null {
  const { isCalm, hasPlainElections = false } = recipe.value;
  // Only a run without random disturbances can change its rules.
  if (!isReplicated(recipe.value) || !isCalm) return null;
  return (
    <details
      class="rules"
      open={hasPlainElections || undefined}
      onToggle={({ currentTarget }) => {
        // With the paper's rules, the element opens by itself, which must not
        // scroll the page.
        if (hasPlainElections) return;
        currentTarget.scrollIntoView({ block: "nearest" });
      }}
    >
      <summary>For those who know Raft: the rules of elections</summary>
      <p class="soft">
        Gyre has two common additions. A node first holds a trial vote, as a
        pre-candidate (PreVote). And a leader steps down if most nodes stop
        answering it (CheckQuorum).
      </p>
      <label>
        <input
          type="checkbox"
          checked={hasPlainElections}
          onChange={({ currentTarget }) =>
            repeatWithRules(currentTarget.checked)}
        />{" "}
        Without them, as in Raft’s paper (repeats the run)
      </label>
    </details>
  );
}

/**
 * Repeats the run up to the current time, with the paper's rules if `isPlain`
 * and with Gyre's otherwise.
 */
async function repeatWithRules(isPlain: boolean): Promise<void> {
  const { hasPlainElections: _, ...run } = recipe.value;
  const wasPlaying = playing.value;
  addHistoryEntry();
  await beginWithSameChanges(
    isPlain ? { ...run, hasPlainElections: true } : run,
    {
      atMs: frame.value?.nowMs ?? 0,
    },
  );
  if (wasPlaying) await togglePlay();
}

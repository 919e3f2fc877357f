/** The choice between Gyre's elections and those of Raft's paper. */
import { frame, interventions, playing, recipe } from "../page/model.ts";
import { addEntry, withInterventions } from "../page/links.ts";
import { begin, togglePlay } from "../page/run.ts";
import { isReplicated } from "../runs.ts";

export function RaftRules() {
  const { isCalm, hasPlainElections = false } = recipe.value;
  if (!isReplicated(recipe.value) || !isCalm) return null;
  return (
    <details
      class="rules"
      open={hasPlainElections || undefined}
      onToggle={({ currentTarget }) =>
        hasPlainElections || currentTarget.scrollIntoView({ block: "nearest" })}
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
          onChange={({ currentTarget }) => choose(currentTarget.checked)}
        />{" "}
        Without them, as in Raft’s paper (repeats the run)
      </label>
    </details>
  );
}

/** Repeats the run up to now with other rules. Single messages would be others, so changes to them are left out. */
async function choose(isPlain: boolean): Promise<void> {
  const kept = interventions.value.filter((one) => !("message" in one));
  const { hasPlainElections: _, ...run } = withInterventions(kept);
  const wasPlaying = playing.value;
  addEntry();
  await begin(isPlain ? { ...run, hasPlainElections: true } : run, {
    atMs: frame.value?.nowMs ?? 0,
  });
  if (wasPlaying) await togglePlay();
}

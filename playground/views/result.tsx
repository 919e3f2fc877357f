/** The result of the exercise so far, and the checks behind it. */
import { plural } from "../../lib/util/plural.ts";
import type { Frame, Verdict } from "../frame.ts";
import { votersIn } from "../page/leadership.ts";
import { mistake } from "../page/lesson.ts";
import { codeError, ms, panels, recipe, violations } from "../page/model.ts";
import { isReplicated } from "../runs.ts";
import { Hash } from "./changes.tsx";

/** The maximum number of nodes in a warning. */
const MOST_WARNINGS = 3;

/** The result of the exercise in one sentence. The library's own checks are folded away. */
export function Result({ at }: { at: Frame }) {
  const { ended, nowMs, nodes } = at;
  const verdicts = panels.value?.verdicts ?? [];
  const broken = verdicts.find(({ outcome }) => outcome === "broken");
  const hasRequests = !isReplicated(recipe.value);
  const warned = mistake.value
    ? [mistake.value.text]
    : nodes.filter(({ alert }) => alert).map(({ id, shown }) =>
      `${id}: ${shown}`
    );
  const reaped = nodes.reduce((sum, { counts }) => sum + counts.reaped, 0);
  const voters = votersIn(at);
  const haveStarted = nodes.every(({ state }) => state !== "starting");
  if (!hasRequests && haveStarted && voters <= nodes.length / 2) {
    warned.unshift(
      `Only ${voters} of ${plural(nodes.length, "node")} can vote`,
    );
  }
  if (warned.length > MOST_WARNINGS) {
    warned.splice(MOST_WARNINGS, Infinity, "…");
  }
  const warning = warned.join("; ");
  const later = violations.value.find(({ atMs }) => atMs >= nowMs);
  const [kind, sign, sentence] = codeError.value
    ? ["broken", "✗", codeError.value.message]
    : broken
    ? ["broken", "✗", broken.said]
    : later
    ? ["warning", "!", `At ${ms(later.atMs)}: ${later.said}`]
    : ended
    ? ["holds", "✓", `All checks passed.${warning && ` ${warning}.`}`]
    : warning
    ? ["warning", "!", warning]
    : ["holds", "✓", "No check has failed so far."];
  const hasClients = at.clients.length > 0;
  // Some checks have a result for each key.
  const own = verdicts.filter(({ isOwn, name, outcome }, i) =>
    isOwn && (outcome === "broken" || hasClients) &&
    (outcome === "broken" || !(name in DEMANDS) ||
      verdicts.findIndex((one) =>
          one.name === name && one.outcome === outcome
        ) === i)
  );
  const others = verdicts.filter(({ isOwn }) => !isOwn);
  return (
    <section
      class={`result ${kind}`}
      aria-label="Result"
    >
      <p>
        <strong>{sign}</strong> {sentence}
      </p>
      {kind === "holds" && hasRequests && reaped > 0 && (
        <div class="soft">
          The nodes had {plural(reaped, "timeout")}. {hasClients &&
            "That is normal with faults: the checks only judge the answers to clients."}
        </div>
      )}
      <details>
        <summary>Checks</summary>
        {own.length > 0 && <Verdicts verdicts={own} />}
        <details>
          <summary>{plural(others.length, "check")} of Gyre itself</summary>
          <Verdicts verdicts={others} />
          <Hash />
        </details>
      </details>
    </section>
  );
}

const SIGNS: Record<Verdict["outcome"], string> = {
  holds: "✓",
  broken: "✗",
  unknown: "?",
};
const SAID: Record<Verdict["outcome"], string> = {
  holds: "passes so far",
  broken: "failed",
  unknown: "not decided yet",
};

/** The demands of the exercises' checks, by name. */
const DEMANDS: Readonly<Record<string, string>> = {
  linearizable: "each read gets the latest value",
  succeeded: "each kind of request works at least once",
  set: "in the end, each node has all values",
  counter: "in the end, each node has the right sum",
  "unique-ids": "no id is handed out twice",
  echo: "each reply repeats its request",
};

function Verdicts({ verdicts }: { verdicts: readonly Verdict[] }) {
  return (
    <ul class="verdicts">
      {verdicts.map(({ name, outcome, text }, i) => (
        <li key={`${name} ${i}`} class={outcome}>
          <span class="sign" role="img" aria-label={SAID[outcome]}>
            {SIGNS[outcome]}
          </span>
          <span>
            <b>{name}</b>: {outcome === "broken" ? text : DEMANDS[name] ?? text}
            {outcome === "unknown" && (
              <span class="soft">: not decided at this time</span>
            )}
          </span>
        </li>
      ))}
    </ul>
  );
}

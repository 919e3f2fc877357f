/**
 * Shows whether the run has passed its checks so far, and lists those checks.
 */
import type { VNode } from "preact";
import { plural } from "../../lib/util/plural.ts";
import type { Frame, Verdict } from "../frame.ts";
import { countVoters, votesNeeded } from "../page/voters.ts";
import { hasMistake, isSecret, mistake } from "../page/lesson.ts";
import { formatMs } from "../page/format_ms.ts";
import { codeError, panels, recipe, violations } from "../page/model.ts";
import { findShortfall, qualifyPass } from "../page/verdict.ts";
import { isReplicated } from "../runs.ts";
import { TraceHash } from "./trace_hash.tsx";

/** The maximum number of warnings in the sentence. */
const MAX_WARNINGS = 3;

/** Stands for the mistake of a lesson whose answer the user has yet to find. */
const UNNAMED_MISTAKE =
  "Something is going wrong. The lesson shows what it is.";

/** The result in one sentence. */
interface Summary {
  kind: "holds" | "warning" | "broken";
  text: string;
}

const SUMMARY_SIGNS: Record<Summary["kind"], string> = {
  holds: "✓",
  warning: "!",
  broken: "✗",
};

/** The result in one sentence, with the checks folded away below it. */
export function Result({ frame }: { frame: Frame }): VNode {
  const verdicts = panels.value?.verdicts ?? [];
  const { kind, text } = summarize(frame, verdicts);
  const explainsTimeouts = kind === "holds" && !isReplicated(recipe.value);
  return (
    <section class={`result ${kind}`} aria-label="Result">
      <p>
        <strong>{SUMMARY_SIGNS[kind]}</strong> {text}
      </p>
      {explainsTimeouts && <Timeouts frame={frame} />}
      <Checks frame={frame} verdicts={verdicts} />
    </section>
  );
}

/** Says why a run can pass although RPCs have timed out, if any have. */
function Timeouts({ frame }: { frame: Frame }): VNode | null {
  const count = frame.nodes.reduce((sum, { counts }) => sum + counts.reaped, 0);
  if (count === 0) return null;
  return (
    <div class="soft">
      The nodes had {plural(count, "timeout")}. A timeout alone fails no check.
    </div>
  );
}

/** Lists the workload's own checks, and below them those of Gyre's library. */
function Checks(
  { frame, verdicts }: { frame: Frame; verdicts: readonly Verdict[] },
): VNode {
  const hasClients = frame.clients.length > 0;
  // Without clients, the workload's checks are shown only if they have failed.
  const workloadVerdicts = withoutRepeats(verdicts)
    .filter(({ isOwn }) => isOwn)
    .filter(({ outcome }) => hasClients || outcome === "broken");
  const libraryVerdicts = verdicts.filter(({ isOwn }) => !isOwn);
  return (
    <details>
      <summary>Checks</summary>
      <Verdicts verdicts={[...workloadVerdicts, leakVerdict(frame)]} />
      <details>
        <summary>
          {plural(libraryVerdicts.length, "check")} of Gyre itself
        </summary>
        <Verdicts verdicts={libraryVerdicts} />
        <TraceHash />
      </details>
    </details>
  );
}

function leakVerdict({ leak }: Frame): Verdict {
  const text = leak?.said ?? "no node waits for minutes for a lost reply";
  const verdict = { name: "leaks", isOwn: true, text, said: text };
  if (leak === undefined) return { ...verdict, outcome: "holds" };
  return { ...verdict, outcome: leak.isCertain ? "broken" : "unknown" };
}

/** Returns the most serious finding about the run. */
function summarize(
  frame: Frame,
  verdicts: readonly Verdict[],
): Summary {
  // The verdicts are computed after the frame, so they may lack its violations.
  const broken = verdicts.find(({ outcome }) => outcome === "broken") ??
    frame.broken[0];
  // An error in the code explains more than the check that it breaks.
  if (broken && !codeError.value) return { kind: "broken", text: broken.said };
  const shortfall = findShortfall(frame);
  if (shortfall?.kind === "leak" && isSecret.value) {
    return { kind: "warning", text: UNNAMED_MISTAKE };
  }
  if (shortfall !== undefined) {
    const kind = shortfall.kind === "doubt" ? "warning" : "broken";
    return { kind, text: shortfall.text };
  }
  const coming = violations.value.find(({ atMs }) => atMs >= frame.nowMs);
  if (coming) {
    return {
      kind: "warning",
      text: `At ${formatMs(coming.atMs)}: ${coming.said}`,
    };
  }
  const warning = describeWarnings(frame);
  // A lesson's mistake is never shown as a pass, even if the checks allow it.
  if (hasMistake.value) {
    return { kind: "warning", text: warning || UNNAMED_MISTAKE };
  }
  if (frame.ended) {
    const passed = `All checks passed${qualifyPass()}`;
    return { kind: "holds", text: warning ? `${passed} ${warning}.` : passed };
  }
  if (warning) return { kind: "warning", text: warning };
  return { kind: "holds", text: `No check has failed so far${qualifyPass()}` };
}

/**
 * Describes a lost majority, and a lesson's mistake or else the nodes' own
 * alerts. Returns "" if there is nothing to warn about.
 */
function describeWarnings(frame: Frame): string {
  const { nodes } = frame;
  const warnings: string[] = [];
  const voters = countVoters(frame);
  const haveStarted = nodes.every(({ state }) => state !== "starting");
  const lacksMajority = haveStarted && voters < votesNeeded(frame);
  if (isReplicated(recipe.value) && lacksMajority) {
    warnings.push(`Only ${voters} of ${plural(nodes.length, "node")} can vote`);
  }
  const alerts = nodes.filter(({ alert }) => alert).map(({ id, shown }) =>
    `${id}: ${shown ?? "alert"}`
  );
  if (mistake.value) warnings.push(mistake.value.text);
  else warnings.push(...alerts);
  const listed = warnings.slice(0, MAX_WARNINGS).join("; ");
  return warnings.length > MAX_WARNINGS ? `${listed}; …` : listed;
}

/**
 * Removes verdicts that would read the same as an earlier one. They come from
 * checks that have a verdict for each key.
 */
function withoutRepeats(verdicts: readonly Verdict[]): Verdict[] {
  return verdicts.filter((verdict) => {
    const { name, outcome } = verdict;
    if (outcome === "broken" || !REQUIREMENTS.has(name)) return true;
    const first = verdicts.find((other) =>
      other.name === name && other.outcome === outcome
    );
    return verdict === first;
  });
}

const VERDICT_SIGNS: Record<Verdict["outcome"], string> = {
  holds: "✓",
  broken: "✗",
  unknown: "?",
};
const SIGN_LABELS: Record<Verdict["outcome"], string> = {
  holds: "passes so far",
  broken: "failed",
  unknown: "not decided yet",
};

/**
 * A plain description of what each workload check requires, by the check's
 * name.
 */
const REQUIREMENTS = new Map([
  ["linearizable", "each read gets the latest value"],
  ["succeeded", "each kind of request works at least once"],
  ["set", "in the end, each node has all values"],
  ["counter", "in the end, each node has the right sum"],
  ["unique-ids", "no id is handed out twice"],
  ["echo", "each reply repeats its request"],
]);

/** Returns the details of a failed check, and otherwise what the check requires. */
function describeVerdict(
  { name, outcome, text }: Pick<Verdict, "name" | "outcome" | "text">,
): string {
  if (outcome === "broken") return text;
  return REQUIREMENTS.get(name) ?? text;
}

function Verdicts({ verdicts }: { verdicts: readonly Verdict[] }): VNode {
  return (
    <ul class="verdicts">
      {verdicts.map(({ name, outcome, text }, index) => (
        <li key={`${name} ${index}`} class={outcome}>
          <span class="sign" role="img" aria-label={SIGN_LABELS[outcome]}>
            {VERDICT_SIGNS[outcome]}
          </span>
          <span>
            <b>{name}</b>: {describeVerdict({ name, outcome, text })}
            {outcome === "unknown" && (
              <span class="soft">: not decided at this time</span>
            )}
          </span>
        </li>
      ))}
    </ul>
  );
}

/** A pass has exactly the reservations that its files show, and every output names the most important one. */
import type { Shown } from "../support/outputs.ts";
import type { StoredRun } from "./stored_run.ts";

/** The words of each kind of reservation that an entry can have, from the most important kind to the least. */
const WORDS = {
  "old-build": /build older than its source/,
  "stuck": /n\d+ (is|are|seems? to be) stuck/,
  "proves-little":
    /no final \w+ succeeded|no (acknowledged )?request|nodes (had|answered) no/,
  "mistake": /\d+ hints?/,
  "missing-replies": /\d+ requests? got no reply/,
  "errors": /\d+ requests? got (an )?error/,
  "slow-replies": /slow replies left time for only \d+ requests/,
  "risk": /\d+ hints?/,
  "unjudged-limit": /limit on messages was not applied/,
  "no-split": /no partition cut the cluster in two/,
  "other-size": /\d+ nodes? instead of \d+/,
  "changed-options": /(--[\w-]+|\d+ options) changed/,
};

/** Whether a run shows each of those kinds. A hint may be of either kind. */
function factsOf({ results, history, printed }: StoredRun) {
  const isAnswer = (code = 0) => results.workload === "lin-kv" && code >= 20;
  return {
    "old-build": results.program.includes("old_build"),
    "stuck": results.stuck !== undefined,
    "proves-little": results.gap !== undefined,
    "hints": /^Hint: /m.test(printed),
    "missing-replies": history.some(({ unanswered }) => unanswered),
    "errors": history.some(({ code }) => code !== undefined && !isAnswer(code)),
    "slow-replies": /or more, so Gyre could send only/.test(printed),
    "unjudged-limit": /limit of \d+ doesn't apply/.test(printed),
    "no-split": printed.includes("always left a path"),
    "changed-options": printed.includes("differs from the official challenge"),
  };
}

/** @param others The outputs that the run's command has not printed. */
export function unclearPasses(
  run: StoredRun,
  others: Record<string, Shown>,
): string[] {
  const { results: { passed, reservations = [], kind }, printed, page } = run;
  if (!passed || kind !== "test") return [];
  const kinds: string[] = reservations.map(({ kind }) => kind);
  const claimed = kinds.map((kind) => kind.replace(/mistake|risk/, "hints"));
  const wrong = Object.entries(factsOf(run))
    .filter(([kind, isShown]) => isShown !== claimed.includes(kind))
    .map(([kind]) => `the reservations ${kinds} are wrong about ${kind}`);

  const [, shade, heading] = /class="card verdict (\w+)"[^]*?<h1>(.*)<\/h1>/
    .exec(page)!;
  const outputs: Record<string, Shown> = {
    ...others,
    "first line": { text: printed.split("\n")[0]! },
    "report": { text: heading!, shade: shade! },
  };
  const [, main] =
    Object.entries(WORDS).find(([kind]) => kinds.includes(kind)) ?? [];
  for (const [name, { text, shade }] of Object.entries(outputs)) {
    const isRight = main
      ? main.test(text) && shade !== "valid"
      : !/, (but|with) |reservation/.test(text.split(/[.:] [A-Z]/)[0]!) &&
        (shade ?? "valid") === "valid";
    if (!isRight) wrong.push(`${name} shows ${kinds} as ${shade}: ${text}`);
  }
  return wrong;
}

/** A search that stores no run has only its text. Its verdict is plain unless a later line or its command qualifies it. */
export function unclearSearches(command: string, printed: string): string[] {
  const [verdict] = /^.*seeds passed.*? in .*/m.exec(printed) ?? [];
  if (!verdict || !/^\(|^All/.test(verdict)) return [];
  const hasReservation =
    /^Hint: |^\d+ requests? got |^The partitions always|^Rare bugs|could send only/m
      .test(
        printed,
      ) ||
    /--(nodes|time-limit|latency) |old_build/.test(command);
  const isQualified = /^\(| instead of | s, (but|with) /.test(verdict);
  return hasReservation === isQualified ? [] : [verdict];
}

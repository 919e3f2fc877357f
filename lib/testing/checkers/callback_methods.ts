/** Points from a mistake in the callback exercise to the code that has that job. */
import type { CallbackEvent, Definition } from "./callback_events.ts";
import { findCaughtError } from "./callback_scans.ts";
import type { CallbackMistake, SourceLine } from "./facts.ts";
import type { Problem } from "./finding.ts";

type Method = Definition["kind"];

const METHODS: Readonly<Partial<Record<CallbackMistake, readonly Method[]>>> = {
  "expires-early": ["reaper"],
  "never-reaps": ["reaper"],
  "stops-reaping": ["reaper"],
  "reaps-late": ["reaper"],
  "called-late": ["reaper"],
  "uncalled-on-timeout": ["reaper"],
  "extra-reply": ["reply-handler"],
  "keeps-answered": ["reply-handler"],
  "uncalled-on-reply": ["reply-handler"],
  "keeps-some": ["reaper", "reply-handler"],
  "keeps-timestamps": ["reaper", "reply-handler"],
  "uncalled-on-late-reply": ["reply-handler", "reaper"],
};

/**
 * Adds the places of the responsible methods to a problem, if the node has them. If
 * the reaper has left something undone after an error, it adds that error instead.
 */
export function withMethods(
  problem: Problem,
  events: readonly CallbackEvent[],
): Problem {
  const methods = problem.mistake ? METHODS[problem.mistake] ?? [] : [];
  const error = findCaughtError(events);
  const isUndone = methods.includes("reaper") &&
    problem.mistake !== "expires-early";
  if (error && isUndone) {
    return {
      ...problem,
      ...error,
      text: `${problem.text}. Also, ${error.text}`,
    };
  }
  const places = methods.flatMap((method) =>
    findDefinition(method, events) ?? []
  );
  return places.length > 0 ? { ...problem, places } : problem;
}

/** Returns the place of a method, unless several classes have one. */
function findDefinition(
  method: Method,
  events: readonly CallbackEvent[],
): SourceLine | undefined {
  const places = events.flatMap((event) =>
    event.kind === method ? event.place : []
  );
  // Each node reports the same definitions.
  const distinct = new Set(places.map(({ file, line }) => `${file}:${line}`));
  return distinct.size === 1 ? places[0] : undefined;
}

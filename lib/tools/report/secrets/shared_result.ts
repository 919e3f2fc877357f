/**
 * Prepares a result for an output that people share, before it is laid out. The
 * terminal gets the original, so that the user can type its commands.
 */
import type { Hider } from "../../../testing/util/secrets.ts";
import type { Diagnosed } from "../../diagnosis/diagnose.ts";
import type { Story } from "../../diagnosis/story/story.ts";
import type { Note, Statement } from "../../diagnosis/words/note.ts";
import type { CommandResult } from "../terminal/command_result.ts";
import {
  hideArguments,
  hideInSentence,
  hideVariables,
} from "./command_variables.ts";
import { hideInJson } from "./json.ts";

/** Returns a result whose commands and timeline have no secrets. */
export function shareResult<Result extends CommandResult>(
  result: Result,
  hider: Hider | undefined,
): Result {
  if (!hider) return result;
  const shared: CommandResult = { ...result };
  shared.lines = shared.lines.map(hideInStatement);
  shared.otherCommands &&= Object.fromEntries(
    Object.entries(shared.otherCommands)
      .map(([name, args]) => [name, args && hideArguments(args)]),
  );
  if (shared.kind === "error") {
    shared.verdict &&= shareResult(shared.verdict, hider);
  }
  if (shared.kind === "run") {
    const { json, stored } = shared;
    shared.json = hideInTimeline(withoutCommandValues(json), hider);
    shared.repeat &&= hideVariables(shared.repeat);
    shared.forLines &&= hideArguments(shared.forLines);
    if (stored?.nextSteps?.sim) {
      const sim = hideArguments(stored.nextSteps.sim);
      shared.stored = { ...stored, nextSteps: { ...stored.nextSteps, sim } };
    }
  }
  return shared as Result;
}

/** Hides the values in the commands that a search suggests in a run's story. */
export function withoutCommandValues<Run extends Diagnosed>(run: Run): Run {
  const { opening, remarks } = run.diagnosis.story;
  return changeStory(run, {
    opening: opening.map(hideInStatement),
    remarks: remarks.map(hideInNote),
  });
}

function hideInStatement(statement: Statement): Statement {
  return typeof statement === "string"
    ? hideInSentence(statement)
    : hideInNote(statement);
}

function hideInNote(note: Note): Note {
  return { ...note, text: hideInSentence(note.text) };
}

/**
 * Hides the secrets in the events of a run's timeline. Its layout omits rows, and puts
 * a column between the rows of an event, so a secret can't be recognized afterwards.
 */
export function hideInTimeline<Run extends Diagnosed>(
  run: Run,
  hider: Hider | undefined,
): Run {
  if (!hider) return run;
  const { arrows, periods, asides } = run.diagnosis.story;
  const json = JSON.stringify({ arrows, periods, asides });
  return changeStory(run, JSON.parse(hideInJson(json, hider)));
}

function changeStory<Run extends Diagnosed>(
  run: Run,
  changes: Partial<Story>,
): Run {
  const story = { ...run.diagnosis.story, ...changes };
  return { ...run, diagnosis: { ...run.diagnosis, story } };
}

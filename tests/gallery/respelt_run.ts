/** Changes the spelling of a run's messages, afterwards or while it runs. */
import type { Machine } from "../../lib/tools/process/machine.ts";
import type { TestResult } from "../../lib/tools/runner/result.ts";
import type { Diagnosed } from "../../lib/tools/diagnosis/diagnose.ts";
import { storedEvents } from "../../lib/tools/report/store/messages_file.ts";
import { TimedLogs } from "../../lib/tools/report/store/timed_logs.ts";
import { type Run, runOf } from "./claims/run.ts";
import type { Body, Sending } from "./spellings.ts";

type Spell = (sending: Sending) => Body;

/** The bodies that the nodes wrote, by the JSON of a message's ends and its respelt body. */
export type Originals = Map<string, Body>;

export function recording(spell: Spell, originals: Originals): Spell {
  return (sending) => {
    const { src, dest, plain } = sending;
    const body = spell(sending);
    originals.set(JSON.stringify([src, dest, body]), plain);
    return body;
  };
}

/** Returns a run as it would be stored. The checks of its claims also get the original bodies, which Gyre lacks. */
export function claimedRun(
  result: TestResult,
  results: Diagnosed,
  nodes: readonly string[],
  originals?: Originals,
): Run {
  const events = [...storedEvents(result, new TimedLogs(), -Infinity)];
  const run = runOf(results, { nodes, marks: results.diagnosis.marks }, events);
  for (const message of run.messages) {
    const { src, dest, body } = message;
    message.plain = originals?.get(JSON.stringify([src, dest, body])) ?? body;
  }
  // Source lines and known errors rest on the logs, which this run has not kept.
  const notes = run.story.notes.filter(({ kind }) => kind !== "known-error");
  return { ...run, story: { ...run.story, notes, places: [] } };
}

export function respeltResult(result: TestResult, spell: Spell): TestResult {
  const messages = result.messages.map((one) => {
    const message = JSON.parse(one.line);
    const body = spell({ ...one, plain: message.body });
    return {
      ...one,
      body: undefined,
      line: JSON.stringify({ ...message, body }),
    };
  });
  return { ...result, messages };
}

/** Replaces n0, n1 and so on in all strings and keys. */
export function renamed<T>(data: T, names: readonly string[]): T {
  const copy = (value: unknown): unknown => {
    if (typeof value === "string") {
      return value.replace(/\bn(\d+)\b/g, (_, i) => names[i]!);
    }
    if (Array.isArray(value)) return value.map(copy);
    if (value instanceof Map) return new Map(copy([...value]) as []);
    return value instanceof Object
      ? Object.fromEntries(Object.entries(value).map((pair) => pair.map(copy)))
      : value;
  };
  return copy(data) as T;
}

/** Gyre sees the other spelling, but each node still gets what its peer wrote. */
export function respellingMachine(machine: Machine, spell: Spell): Machine {
  const originals: Originals = new Map();
  const respell = recording(spell, originals);
  return {
    ...machine,
    async start(options) {
      const process = await machine.start({
        ...options,
        onLine(line) {
          const { src, dest, body: plain } = JSON.parse(line);
          const body = respell({
            src,
            dest,
            plain,
            sentUs: machine.time.nowUs(),
          });
          options.onLine(JSON.stringify({ src, dest, body }));
        },
      });
      return {
        ...process,
        send(line) {
          const message = JSON.parse(line);
          const { src, dest, body } = message;
          message.body = originals.get(JSON.stringify([src, dest, body])) ??
            body;
          process.send(JSON.stringify(message));
        },
      };
    },
  };
}

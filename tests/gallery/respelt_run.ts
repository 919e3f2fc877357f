/** Changes the spelling of a run's messages, afterwards or while it runs. */
import type { Machine } from "../../lib/tools/process/machine.ts";
import type { TestResult } from "../../lib/tools/runner/result.ts";
import type { Body, Sending } from "./spellings.ts";

type Spell = (sending: Sending) => Body;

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
    return value instanceof Object
      ? Object.fromEntries(Object.entries(value).map((pair) => pair.map(copy)))
      : value;
  };
  return copy(data) as T;
}

/** Gyre sees the other spelling, but each node still gets what its peer wrote. */
export function respellingMachine(machine: Machine, spell: Spell): Machine {
  const originals = new Map<string, Body>();
  return {
    ...machine,
    async start(options) {
      const process = await machine.start({
        ...options,
        onLine(line) {
          const { src, dest, body: plain } = JSON.parse(line);
          const body = spell({
            src,
            dest,
            plain,
            sentUs: machine.time.nowUs(),
          });
          originals.set(JSON.stringify([src, dest, body]), plain);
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

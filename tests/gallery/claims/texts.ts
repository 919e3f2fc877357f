/** Compares printed values and times with stored ones. */
import { isRounded } from "../stored_run.ts";
import type { Message } from "./run.ts";

/** Returns JSON with sorted keys. */
export function json(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(json)}]`;
  if (!(value instanceof Object)) return `${JSON.stringify(value)}`;
  const fields = Object.entries(value).sort(([a], [b]) => a < b ? -1 : 1);
  return `{${fields.map(([name, part]) => `${json(name)}:${json(part)}`)}}`;
}

/** Whether a text is a value's JSON, or its start and "…". */
export function shows(text: string, value: unknown): boolean {
  if (typeof value === "number") return text !== "" && Number(text) === value;
  return text.endsWith("…")
    ? json(value).startsWith(text.slice(0, -1))
    : json(value) === text;
}

/** Like `shows`, but the text may leave out quotes, and have gaps anywhere. */
export function abridges(text: string, value: unknown): boolean {
  const bare = (words: string) => words.replace(/["'\\]/g, "");
  const pieces = bare(text).split(/,?…|<\d+ items?>/).map((piece) =>
    piece.replace(/\W/g, "\\$&")
  );
  return RegExp(`^${pieces.join(".*")}$`).test(
    bare(`${JSON.stringify(value)}`),
  );
}

/** Whether a message was sent or arrived at a printed time. */
export function isAt(seconds: string, message: Message | undefined): boolean {
  return message !== undefined &&
    [message.t, ...message.arrived].some((ms) => isRounded(seconds, ms / 1000));
}

/** Whether a text such as "error 22 (reason)" describes a reply. */
export function namesError(text: string, reply: Message | undefined): boolean {
  if (reply?.body.type !== "error") return false;
  const { code, text: reason } = reply.body;
  const name = code === undefined ? "an error" : `error ${code}`;
  return text === (reason === undefined ? name : `${name} (${reason})`);
}

/** Whether a text such as "lost in a partition" describes a message. */
export function namesLoss(text: string, message: Message): boolean {
  const reasons: Record<string, string> = {
    partition: " in a partition",
    down: ": its receiver was down",
  };
  return message.lost !== undefined && message.arrived.length === 0 &&
    text === `lost${reasons[message.lost] ?? ""}`;
}

/** Splits a list such as "a, b and c". */
export function itemsOf(list: string): string[] {
  return list.split(/, | and /).filter(Boolean);
}

/** Facts about a cluster that has stopped serving. */
import { isRounded } from "../../stored_run.ts";
import { type Check, type Facts, labels, parse, says } from "../fact.ts";
import { internal, isOk } from "../queries.ts";
import type { Message, Run } from "../run.ts";
import { isAt, itemsOf } from "../texts.ts";

/** Whether a request was sent at a printed time, and all faults had ended by then. */
function isHealthyFrom(seconds: string, run: Run): boolean {
  const first = run.operations.findLast((one) => isAt(seconds, one));
  return first !== undefined &&
    run.events.every((one) =>
      one.e !== "fault" || Number(one.until) <= first.t
    );
}

/** Returns the requests since the network has healed, in a run whose headline has their period. */
function listLastRequests(seconds: string, run: Run): Message[] {
  const endMs = Math.max(...run.messages.map(({ t }) => t));
  const lastMs = run.operations.at(-1)?.t ?? NaN;
  const [first] = run.story.notes.flatMap(({ text }) =>
    /^the network was whole from ([\d.]+) s/.exec(text)?.[1] ?? []
  );
  const fromMs = 1000 * Number(first);
  const untilMs = fromMs + 1000 * Number(seconds);
  const fits = lastMs < untilMs && untilMs < endMs + 10_000;
  return fits ? run.operations.filter(({ t }) => t > fromMs - 0.5) : [];
}

function describeOutcome(request: Message): string {
  const type = `"${request.body.type}"`;
  if (!request.reply) return `${type} got no reply`;
  if (isOk(request)) return `${type} succeeded`;
  return `${type} got error ${request.reply.body.code}`;
}

export const STALL_HEADLINE: Check = says(
  "the cluster stopped serving. In {time} s on a healthy network, {list}",
  (run, { time, list }) => {
    const requests = listLastRequests(time, run);
    const counts = [...Map.groupBy(requests, describeOutcome)]
      .map(([outcome, { length }]) => `${length} ${outcome}`);
    const hasServed = run.operations.some((one) =>
      isOk(one) && !requests.includes(one)
    );
    return hasServed && `${counts}` === `${itemsOf(list)}`;
  },
);

function listFlags({ body }: Message): string[] {
  return Object.entries(body).filter(([, value]) => typeof value === "boolean")
    .map(([name, value]) => `${name} ${value}`);
}

/** Returns the messages of a type and with some flags, from the time that the note names. */
function listCounted(run: Run, type: unknown, flags: string[]): Message[] {
  const [seconds] = run.story.notes.flatMap(({ text }) =>
    /After ([\d.]+) s,/.exec(text)?.[1] ?? []
  );
  return internal(run).filter((one) =>
    one.t >= Math.round(1000 * Number(seconds)) && one.body.type === type &&
    `${listFlags(one)}` === `${flags}`
  );
}

function isTrueCount(text: string, run: Run): boolean {
  const parts = parse(
    '{senders} sent "{type}"[ with {flags}] {count} times',
    text,
  );
  if (!parts) return false;
  const counted = listCounted(run, parts.type, itemsOf(parts.flags));
  const senders = [...new Set(counted.map(({ src }) => src))].sort();
  return counted.length === +parts.count &&
    `${senders}` === `${itemsOf(parts.senders)}`;
}

export const STALL = {
  "kept-sending": {
    fact:
      "All faults had ended by that time, and the nodes sent those messages that often.",
    checks: [
      says(
        "the network was whole from {time} s on. After {time2} s, {list}",
        (run, { time, time2, list }) =>
          isHealthyFrom(time, run) &&
          run.story.notes.some(({ text }) =>
            text.includes(`After ${time2} s`)
          ) &&
          list.split("; ").every((item) => isTrueCount(item, run)),
      ),
      says(
        "the network was whole from {time} s on. The nodes sent each other their last message at {time2} s",
        (run, { time, time2 }) =>
          isHealthyFrom(time, run) &&
          isRounded(time2, Number(internal(run).at(-1)?.t) / 1000),
      ),
      says(
        "the network was whole from {time} s on",
        (run, { time }) => isHealthyFrom(time, run),
      ),
      labels("one of {count}", (message, run, { count }) => {
        const counted = listCounted(run, message.body.type, listFlags(message));
        return counted.includes(message) && counted.length === +count;
      }),
    ],
  },
} satisfies Facts;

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

/** Returns the partition that begins at a printed time, if it isolates just these nodes. */
function findPartition(seconds: string, nodes: string, run: Run) {
  const cutOff = itemsOf(nodes);
  return run.events.find((one) =>
    one.e === "fault" && isRounded(seconds, one.t / 1000) &&
    isolates(one, cutOff, run)
  );
}

function isolates(fault: object, cutOff: string[], run: Run) {
  const { drops } = fault as { drops?: object };
  const others = run.nodes.filter((node) => !cutOff.includes(node));
  return others.every((node) => `${Object(drops)[node]}` === `${cutOff}`);
}

/** Returns the partition that the note on a stall's messages names. */
function findNamedPartition(run: Run) {
  const [, nodes = "", seconds = ""] = run.story.notes.flatMap(({ text }) =>
    /^a partition isolated (.+?) from ([\d.]+) s/.exec(text) ?? []
  );
  const fault = findPartition(seconds, nodes, run);
  if (fault?.e !== "fault") return undefined;
  return {
    cutOff: itemsOf(nodes),
    fromMs: fault.t,
    untilMs: Number(fault.until),
  };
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

function countOutcomes(requests: Message[]): string[] {
  return [...Map.groupBy(requests, describeOutcome)]
    .map(([outcome, { length }]) => `${length} ${outcome}`);
}

export const CATCH_UP_HEADLINE: Check = says(
  "the cluster served without {behind}, but after {returned} had returned, it didn't serve without {absent}. In {time} s, {list}",
  (run, { behind, absent, returned, time, list }) => {
    const partition = findNamedPartition(run);
    if (partition === undefined || returned !== behind) return false;
    const { cutOff, fromMs, untilMs } = partition;
    const hasServed = run.events.some((one) =>
      one.e === "fault" && isolates(one, itemsOf(behind), run) &&
      run.operations.some((write) =>
        write.body.type === "write" && isOk(write) && write.t >= one.t &&
        write.reply!.t <= Math.min(fromMs, Number(one.until))
      )
    );
    const requests = run.operations.filter(({ t }) =>
      fromMs <= t && t < untilMs
    );
    return hasServed && `${cutOff}` === `${itemsOf(absent)}` &&
      isRounded(time, (untilMs - fromMs) / 1000) &&
      `${countOutcomes(requests)}` === `${itemsOf(list)}`;
  },
);

export const STALL_HEADLINE: Check = says(
  "the cluster stopped serving. In {time} s on a healthy network, {list}",
  (run, { time, list }) => {
    const requests = listLastRequests(time, run);
    const counts = countOutcomes(requests);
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
    /(?:After|From) ([\d.]+) s(?:,| to its end)/.exec(text)?.[1] ?? []
  );
  const { cutOff = [], untilMs = Infinity } = findNamedPartition(run) ?? {};
  return internal(run).filter((one) =>
    one.t >= Math.round(1000 * Number(seconds)) && one.t < untilMs &&
    !cutOff.includes(one.src) && !cutOff.includes(one.dest) &&
    one.body.type === type &&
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
      "All faults but the named one had ended by that time, and the nodes sent those messages that often.",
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
      says(
        "a partition isolated {isolated} from {time} s on[. From {time2} s to its end, among the other nodes, {list}]",
        (run, { isolated, time, time2, list }) =>
          findPartition(time, isolated, run) !== undefined &&
          (!list ||
            run.story.notes.some(({ text }) =>
              text.includes(`From ${time2} s`)
            ) &&
              list.split("; ").every((item) => isTrueCount(item, run))),
      ),
      labels("one of {count}", (message, run, { count }) => {
        const counted = listCounted(run, message.body.type, listFlags(message));
        return counted.includes(message) && counted.length === +count;
      }),
    ],
  },
} satisfies Facts;

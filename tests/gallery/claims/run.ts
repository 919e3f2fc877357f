/** Reads the record against which claims are checked: messages, logs and source files. */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import type { StoredMark } from "../../../lib/testing/causes/pointers.ts";
import type { Story } from "../../../lib/tools/diagnosis/story/story.ts";
import type { Note } from "../../../lib/tools/diagnosis/words/note.ts";
import type {
  RunHeader,
  StoredEvent,
} from "../../../lib/tools/report/store/messages_file.ts";
import type { Body } from "../spellings.ts";
import {
  parseLines,
  type StoredMessage,
  type StoredRun,
} from "../stored_run.ts";

export interface Message extends StoredMessage {
  /** The body before a test changed its spelling. */
  plain: Body;
  stack?: number;
  request?: Message;
  /** The first reply, even if that was lost. */
  reply?: Message;
}

export interface Run {
  results: Omit<StoredRun["results"], "kind" | "program" | "text">;
  story: Story;
  nodes: readonly string[];
  marks: readonly StoredMark[];
  stacks: NonNullable<RunHeader["stacks"]>;
  pipes: NonNullable<RunHeader["pipes"]>;
  /** Each is at the index `m`. */
  messages: readonly Message[];
  /** The clients' requests, without those of the set-up. */
  operations: readonly Message[];
  /** The faults, log lines and rejected lines. */
  events: readonly StoredEvent[];
  /** Returns "" for a missing file. A relative path starts at the stored run. */
  read(path: string): string;
}

function linked(events: readonly StoredEvent[]): Message[] {
  const messages = events.filter((event) => event.e === "send")
    .map((one): Message => ({ ...one, plain: one.body }));
  const requests = new Map<string, Message>();
  for (const message of messages) {
    const { src, dest, body } = message;
    const request = requests.get(`${dest} ${src} ${body.in_reply_to}`);
    // Go writes 0 for a missing id.
    const isZero = body.in_reply_to === 0 &&
      !/_ok$|^error$/.test(`${body.type}`);
    if (request && !isZero) {
      message.request = request;
      request.reply ??= message;
    }
    if (body.msg_id != null) {
      requests.set(`${src} ${dest} ${body.msg_id}`, message);
    }
  }
  return messages;
}

export function runOf(
  results: Run["results"],
  { nodes, marks = [], stacks = [], pipes = [] }: Pick<
    RunHeader,
    "nodes" | "marks" | "stacks" | "pipes"
  >,
  events: readonly StoredEvent[],
  read: Run["read"] = () => "",
): Run {
  const messages = linked(events);
  return {
    results,
    story: results.diagnosis.story,
    nodes,
    marks,
    stacks,
    pipes,
    messages,
    operations: messages.filter(({ op }) => op !== undefined),
    events: events.filter(({ e }) => e !== "send"),
    read,
  };
}

/** Returns the run that the story describes. If that is the repeat, the first run follows, with its own notes and marks. */
export function runsIn(directory: string): [Run, ...Run[]] {
  const results: Run["results"] = JSON.parse(
    Deno.readTextFileSync(join(directory, "results.json")),
  );
  function read(path: string): string {
    const file = resolve(directory, path);
    return existsSync(file) ? Deno.readTextFileSync(file) : "";
  }
  function runIn(name: string): Run {
    const [header, ...events] = parseLines(read(name));
    return runOf(results, header as RunHeader, events as StoredEvent[], read);
  }
  const first = runIn("messages.jsonl");
  const { story, notes } = results.diagnosis;
  if (story.run === "first") return [first];
  const repeat = runIn("repeat.jsonl");
  // The opening and the remarks always describe the first run.
  repeat.story = { ...story, opening: [], remarks: [] };
  first.story = {
    ...story,
    run: "first",
    notes: results.verdict === "valid" ? [] : notes as Note[],
    problems: { ...story.problems, contrast: undefined },
    arrows: [],
    places: [],
    caveats: [],
  };
  return [repeat, first];
}

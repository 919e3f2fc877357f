/**
 * Recognizes nodes that run several Raft groups. Each group has its own terms,
 * leaders and log, so its messages would seem to contradict those of another.
 * A group's name may be in any field, so this module goes by the values.
 */
import { groupBy } from "../../../../util/group_by.ts";
import { linkOf, type TracedMessage } from "../../messages/message.ts";
import { HEADER_FIELDS, isCollection } from "../../messages/relevance.ts";
import type { MessageTable } from "../../messages/table.ts";
import { type Candidacy, termKey } from "./events.ts";
import { asInteger, isSet, type ReadMessage } from "./fields.ts";
import { type MessageKinds, typeOf } from "./message_kinds.ts";
import { isCalledPreVote } from "./read_votes.ts";

/** A link that has carried only two values may have served two groups in turn. */
const MIN_RUNNING_VALUES = 3;

/** A request for votes, or an append. */
interface Request {
  message: TracedMessage;
  term: number;
  type: string;
  /** The values that mean nothing to Raft, by their path. Go may omit a zero, so zeros are left out. */
  labels: Map<string, unknown>;
}

/** The requests of a run, each list in the order of sending. */
interface Requests {
  votes: readonly Request[];
  /** The requests for votes that are certainly no pre-votes. */
  bindingVotes: readonly Request[];
  appends: readonly Request[];
  /** Whether the first leader has asked for votes, so that the elections show the groups, too. */
  startsWithElection: boolean;
}

/** Whether the messages may belong to more than one group. */
export function mayHaveSeveralGroups(
  kinds: MessageKinds,
  candidacies: readonly Candidacy[],
  table: MessageTable,
): boolean {
  const requests = toRequests(kinds, candidacies);
  const all = [...requests.votes, ...requests.appends];
  const paths = new Set(all.flatMap(({ labels }) => [...labels.keys()]));
  const namesGroup = (path: string) =>
    separatesElections(path, requests) && !namesNode(path, requests) &&
    !isRunning(path, requests.appends, table);
  return !isConnected(all) || hasTypesByGroup(requests) ||
    [...paths].some(namesGroup);
}

function toRequests(
  { voteRequest, append }: MessageKinds,
  candidacies: readonly Candidacy[],
): Requests {
  const votes = voteRequest.filter((read) => !isCalledPreVote(read))
    .map(toRequest);
  const appends = append.map(toRequest);
  const binding = new Set(candidacies.map(({ message }) => message));
  const [first] = appends;
  return {
    votes,
    bindingVotes: votes.filter(({ message }) => binding.has(message)),
    appends,
    startsWithElection: votes.some(({ message, term }) =>
      message.src === first?.message.src && term === first.term
    ),
  };
}

function toRequest(read: ReadMessage): Request {
  const labels = new Map<string, unknown>();
  const add = (path: string, value: unknown): void => {
    if (!isCollection(value)) {
      if (isSet(value)) labels.set(path, value);
      return;
    }
    for (const [name, part] of Object.entries(value)) {
      add(`${path}.${name}`, part);
    }
  };
  for (const [path, value] of read.extras) {
    if (!HEADER_FIELDS.includes(path)) add(path, value);
  }
  const term = asInteger(read.known.term) ?? 0;
  return { message: read.message, term, type: typeOf(read), labels };
}

/** Whether a chain of requests joins any two nodes. Groups without common nodes need no names. */
function isConnected(requests: readonly Request[]): boolean {
  const byLink = groupBy(requests, ({ message }) => linkOf(message));
  const links = [...byLink.values()].map(([{ message }]) => message);
  const reached = new Set(links.slice(0, 1).map(({ src }) => src));
  for (const node of reached) {
    for (const { src, dest } of links) {
      if (src === node || dest === node) reached.add(src).add(dest);
    }
  }
  return links.every(({ src }) => reached.has(src));
}

/** One group may have a type for its heartbeats, or for its pre-votes, but rarely both. */
function hasTypesByGroup(
  { votes, appends, startsWithElection }: Requests,
): boolean {
  const hasSeveral = (requests: readonly Request[]) =>
    new Set(requests.map(({ type }) => type)).size > 1;
  return hasSeveral(appends) && (hasSeveral(votes) || !startsWithElection);
}

/**
 * Whether a field varies as a group's name does, in the requests for votes and
 * in the appends alike. A flag of heartbeats varies only in the appends, and a
 * flag of pre-votes only in the requests for votes.
 */
function separatesElections(path: string, requests: Requests): boolean {
  const { votes, bindingVotes, appends, startsWithElection } = requests;
  const led = valuesOf(path, appends);
  if (led.size > 1 && !startsWithElection) return true;
  // A second group may have no leader yet.
  const asked = valuesOf(path, led.size > 1 ? votes : bindingVotes);
  return asked.size > 1 && !asked.isDisjointFrom(led);
}

function valuesOf(path: string, requests: readonly Request[]): Set<unknown> {
  return new Set(requests.map(({ labels }) => labels.get(path)));
}

/** Whether a field names the receiver or the sender, as a candidate's id does. */
function namesNode(path: string, { votes, appends }: Requests): boolean {
  const all = [...votes, ...appends];
  const hasValuePer = (end: "src" | "dest") => {
    const byNode = groupBy(all, ({ message }) => message[end]);
    return byNode.size === valuesOf(path, all).size &&
      [...byNode.values()].every((own) => valuesOf(path, own).size === 1);
  };
  const isSendersName = all.every(({ labels, message }) =>
    labels.get(path) === message.src
  );
  // In a calm run, each group has only one candidate, so its number looks like that node's.
  return isSendersName || hasValuePer("dest") ||
    (hasValuePer("src") && hasReturningLeader(appends));
}

/** Whether some node has led more than one term. */
function hasReturningLeader(appends: readonly Request[]): boolean {
  const reigns = appends.map(({ message, term }) => termKey(message.src, term));
  const leaders = appends.map(({ message }) => message.src);
  return new Set(reigns).size > new Set(leaders).size;
}

/**
 * Whether a field moves on to new values, as an id, a counter or a clock does.
 * A leader of several groups keeps returning to their names instead.
 */
function isRunning(
  path: string,
  appends: readonly Request[],
  { faults }: MessageTable,
): boolean {
  // A counter starts again after a restart.
  const streams = groupBy(appends, ({ message }) => {
    const crash = faults.findLastIndex(({ kind, node, fromMs }) =>
      kind === "crash" && node === message.src && fromMs <= message.sentMs
    );
    return `${linkOf(message)} ${crash}`;
  });
  let [advances, returns, mostValues] = [0, 0, 0];
  for (const stream of streams.values()) {
    const values = stream.map(({ labels }) => labels.get(path));
    const runs = values.filter((value, i) =>
      i === 0 || value !== values[i - 1]
    );
    const valueCount = new Set(values).size;
    advances += valueCount - 1;
    returns += runs.length - valueCount;
    mostValues = Math.max(mostValues, valueCount);
  }
  // A resent message may return to its id, but most messages are new.
  return mostValues >= MIN_RUNNING_VALUES && advances > 2 * returns;
}

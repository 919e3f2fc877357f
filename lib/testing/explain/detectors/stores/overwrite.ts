/**
 * Detects a lost update in a key-value store: a node overwrote a value that it
 * had never seen. For example, two nodes both read 5, and then one writes 6 and
 * the other writes 7.
 */
import { canonical } from "../../../../util/canonical.ts";
import type { TracedFault, TracedMessage } from "../../messages/message.ts";
import { isCollection } from "../../messages/relevance.ts";
import type { Subject } from "../../messages/subject.ts";
import type { Remedy } from "../cause.ts";
import {
  type Access,
  findPendingAdditions,
  isDuringAny,
  toStoreKey,
} from "./accesses.ts";
import { explainsProblem } from "./missed_version.ts";
import { type Overwrite, toStoredVersion } from "./misuse.ts";
import {
  areEqual,
  areEquivalent,
  decode,
  holdsEntries,
  isAboutCounter,
} from "./versions.ts";

/** A read older than this may be unrelated to the write that follows it. */
const MAX_READ_AGE_MS = 1000;
/** Matches a lone digit 0, `[]` or `{}` anywhere in a JSON text. */
const ZERO_OR_EMPTY_PATTERN = /\b0\b|\[\]|\{\}/;

/** A `write` or a `cas` that replaced an earlier value. */
interface Replacement {
  write: Access;
  /** The access that had stored the earlier value. */
  replaced: Access;
  /** The writing node's last read of the key. */
  lastRead: Access | undefined;
  /** The writing node's first crash since the earlier value was stored. */
  crash: TracedFault | undefined;
}

/**
 * Returns the first overwrite that can explain the problem.
 *
 * @param suspects The accesses to search.
 * @param allAccesses The accesses of the whole run.
 */
export function findOverwrite(
  suspects: readonly Access[],
  allAccesses: readonly Access[],
  subject: Subject,
): Overwrite | undefined {
  // If clients send writes, as they do to a register, overwriting is intended.
  if (subject.history.some(({ f }) => f === "write")) return undefined;
  for (const replacement of listReplacements(suspects, subject)) {
    if (!concernsProblem(replacement, subject)) continue;
    const cause = explainReplacement(replacement, allAccesses, subject);
    if (cause === undefined) continue;
    if (isBlindWrite(cause) && mayBeMirror(replacement, subject)) continue;
    return { ...cause, remedy: chooseRemedy(cause) };
  }
  return undefined;
}

function* listReplacements(
  accesses: readonly Access[],
  { table }: Subject,
): Generator<Replacement> {
  const lastReads = new Map<string, Access>();
  for (const access of accesses) {
    const { storeKey, lastWrite, didWrite } = access;
    const { src, body, sentMs } = access.request;
    const nodeAndKey = `${src} ${storeKey}`;
    if (body.type === "read") lastReads.set(nodeAndKey, access);
    if (!didWrite || !lastWrite) continue;
    yield {
      write: access,
      replaced: lastWrite,
      lastRead: lastReads.get(nodeAndKey),
      crash: table.findCrash(src, lastWrite.request.sentMs, sentMs),
    };
  }
}

/** Whether losing the replaced value could have caused the failed check. */
function concernsProblem(
  { write, replaced }: Replacement,
  subject: Subject,
): boolean {
  // Any lost update to one of a counter's keys can change the sum.
  if (isAboutCounter(subject)) return true;
  const { problem, operations } = subject;
  const isDuringProblem = isDuringAny(write, operations) ||
    isDuringAny(replaced, operations);
  // A collection can lose a value long before a read reveals the loss.
  const mayShowLater = problem.kind === "missing-values" &&
    storesCollection(replaced);
  if (!isDuringProblem && !mayShowLater) return false;
  const { request, value: actual } = write;
  return explainsProblem({ request, missed: replaced.value, actual }, subject);
}

/**
 * Explains a replacement as an overwrite, unless the node had seen the replaced
 * value or no data was lost.
 */
function explainReplacement(
  replacement: Replacement,
  allAccesses: readonly Access[],
  subject: Subject,
): Overwrite | undefined {
  const { write, replaced } = replacement;
  const equalsReplaced = (version: unknown) =>
    areEquivalent(version, replaced.value, subject);

  // In lww-kv, the last-write-wins store, a `cas` can match an outdated value.
  if (write.request.body.type === "cas") {
    const seen = write.request.body["from"];
    return equalsReplaced(seen)
      ? undefined
      : { ...toOverwrite(replacement), seen };
  }
  if (repeatsOwnCas(replacement)) return undefined;

  const readReply = findTriggeringReply(replacement, subject);
  if (readReply) return explainWriteAfterRead(replacement, readReply, subject);

  const outdatedRead = findOutdatedRead(replacement, allAccesses, subject);
  if (outdatedRead) {
    return toOverwriteAfterRead(replacement, outdatedRead.reply);
  }

  // A transaction may ask for a write without a read. The first operation is
  // taken to represent the whole workload.
  const mayBeRequested = subject.history[0]?.f === "txn";
  const isHarmless = mayBeRequested || knewReplacedValue(replacement) ||
    equalsReplaced(write.value);
  return isHarmless ? undefined : toOverwrite(replacement);
}

/** Returns an overwrite if a write was based on a read of an outdated value. */
function explainWriteAfterRead(
  replacement: Replacement,
  readReply: TracedMessage,
  subject: Subject,
): Overwrite | undefined {
  const { write, replaced } = replacement;
  const seen = readReply.body["value"];
  // Several nodes that find the key missing may all write the same initial
  // value, which is harmless. So an initialization may replace the value that
  // it writes, whereas an update may only replace the value that it read.
  // Containing a zero or an empty collection only hints at an initial value.
  const mayBeInitialization = seen === undefined &&
    ZERO_OR_EMPTY_PATTERN.test(canonical(write.value));
  const safeToReplace = mayBeInitialization ? write.value : seen;
  if (areEquivalent(safeToReplace, replaced.value, subject)) return undefined;
  return toOverwriteAfterRead(replacement, readReply);
}

/** Whether the write merely repeats the value of the node's own `cas`. */
function repeatsOwnCas({ write, replaced }: Replacement): boolean {
  const { src, body } = replaced.request;
  return src === write.request.src && body.type === "cas" &&
    areEqual(write.value, replaced.value);
}

/**
 * Returns the store's reply to a read of the same key, if that reply appears to
 * have triggered the write.
 */
function findTriggeringReply(
  { write, lastRead }: Replacement,
  subject: Subject,
): TracedMessage | undefined {
  // A program may receive several messages before it reacts to the first. A
  // read made while serving a failed operation therefore counts even if its
  // reply is old, or is not the node's latest input. Counters are exempt,
  // because their failed operation is a read of the sum, not an update.
  const hasReadForProblem = lastRead !== undefined &&
    !isAboutCounter(subject) && isDuringAny(lastRead, subject.operations);
  if (!hasReadForProblem) return findRecentReadReply(write, subject);
  if (lastRead.reply.arrivedMs <= write.request.sentMs) return lastRead.reply;
  // The reply to the last read that the store handled is still in flight, but
  // the node's latest input may answer an earlier read.
  return findPrecedingReadReply(write, subject);
}

/** Like {@link findPrecedingReadReply}, but ignores a reply that is too old. */
function findRecentReadReply(
  write: Access,
  subject: Subject,
): TracedMessage | undefined {
  const reply = findPrecedingReadReply(write, subject);
  if (reply === undefined) return undefined;
  const ageMs = write.request.sentMs - reply.arrivedMs;
  return ageMs < MAX_READ_AGE_MS ? reply : undefined;
}

/**
 * Returns the node's last input before the write, if it answers a read of the
 * same key.
 */
function findPrecedingReadReply(
  write: Access,
  { table }: Subject,
): TracedMessage | undefined {
  const lastInput = table.lastInputBefore(write.request);
  if (lastInput === undefined) return undefined;
  const request = table.requestAnsweredBy(lastInput);
  const answersRead = request?.body.type === "read" &&
    toStoreKey(request) === write.storeKey;
  return answersRead ? lastInput : undefined;
}

/**
 * Finds an outdated read on which a write was based, even though the node
 * received other messages in between. The read and the write are assumed to be
 * related if both were made while serving the same addition, and no node
 * accesses the key in the background.
 */
function findOutdatedRead(
  { write, replaced, lastRead, crash }: Replacement,
  allAccesses: readonly Access[],
  subject: Subject,
): Access | undefined {
  if (lastRead === undefined || crash) return undefined;
  if (lastRead.reply.arrivedMs > write.request.sentMs) return undefined;
  if (areEquivalent(lastRead.value, replaced.value, subject)) return undefined;
  const additions = findPendingAdditions(lastRead, subject.history);
  if (!isDuringAny(write, additions)) return undefined;
  const hasBackgroundUse = allAccesses.some((access) =>
    access.storeKey === write.storeKey && !isDuringAny(access, subject.history)
  );
  return hasBackgroundUse ? undefined : lastRead;
}

/**
 * Whether the node had stored the replaced value, or had read the key while it
 * held that value. Anything that the node learned before `crash` doesn't count.
 */
function knewReplacedValue(
  { write, replaced, lastRead, crash }: Replacement,
): boolean {
  const replacesOwnValue = replaced.request.src === write.request.src;
  if (replacesOwnValue && !crash) return true;
  const hasReadSince = lastRead !== undefined &&
    lastRead.lastWrite === replaced;
  if (!hasReadSince) return false;
  return !crash || lastRead.reply.sentMs > crash.fromMs;
}

/**
 * Whether the key may only mirror a collection that the nodes keep elsewhere.
 * Writing such a key without reading it does no harm.
 */
function mayBeMirror(
  { write, replaced, lastRead, crash }: Replacement,
  subject: Subject,
): boolean {
  if (isAboutCounter(subject) || crash) return false;
  // Reading a key and then writing a non-list suggests an update, not a copy.
  const updatesRecord = lastRead !== undefined &&
    !holdsEntries(write.value);
  return storesCollection(replaced) && !updatesRecord;
}

function storesCollection({ value }: Access): boolean {
  return isCollection(decode(value));
}

/**
 * Whether the node wrote the key without reading it first. A `cas` is never
 * blind, because it names the value that it expects.
 */
function isBlindWrite({ messages }: Overwrite): boolean {
  const [write, _replacedWrite, readReply] = messages;
  return write.body.type !== "cas" && readReply === undefined;
}

function chooseRemedy(cause: Overwrite): Remedy | undefined {
  const [{ dest, body }] = cause.messages;
  if (dest === "lww-kv") return { kind: "use-lin-kv" };
  if (body.type === "write" && !isBlindWrite(cause)) return { kind: "use-cas" };
  return undefined;
}

function toOverwrite({ write, replaced, crash }: Replacement): Overwrite {
  return {
    kind: "overwrite",
    node: write.request.src,
    atMs: write.reply.sentMs,
    messages: [write.request, replaced.request],
    latest: toStoredVersion(replaced),
    crash,
  };
}

function toOverwriteAfterRead(
  replacement: Replacement,
  readReply: TracedMessage,
): Overwrite {
  const cause = toOverwrite(replacement);
  const [write, replacedWrite] = cause.messages;
  const seen = readReply.body["value"];
  return { ...cause, seen, messages: [write, replacedWrite, readReply] };
}

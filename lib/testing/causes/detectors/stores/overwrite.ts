/**
 * Detects a lost update in a key-value store: a node overwrote a value that it
 * had never seen. For example, two nodes both read 5, and then one writes 6 and
 * the other writes 7.
 *
 * Each replacement of a value is one of three cases: a `cas`, a write that is
 * based on a read, or a blind write. Each case has a function that decides
 * whether data was lost.
 */
import type { DataKind } from "../../../checkers/data_kind.ts";
import { canonical } from "../../../../util/canonical.ts";
import type { TracedFault, TracedMessage } from "../../messages/message.ts";
import { isCollection } from "../../messages/relevance.ts";
import type { Subject } from "../../messages/subject.ts";
import {
  type Access,
  findPendingAdditions,
  isDuringAny,
  selectBackground,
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

/**
 * The kinds of data in which a write must build on the value that it replaces.
 * A register is meant to be overwritten, and so may data of an unknown kind be.
 */
const UPDATED_KINDS: ReadonlySet<DataKind | undefined> = new Set([
  "set",
  "counter",
  "logs",
  "transactions",
  "ids",
]);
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
  if (!UPDATED_KINDS.has(subject.table.dataKind)) return undefined;
  const backgroundKeys = new Set(
    selectBackground(allAccesses, subject.history).map(({ storeKey }) =>
      storeKey
    ),
  );
  for (const replacement of listReplacements(suspects, subject)) {
    if (!concernsProblem(replacement, subject)) continue;
    const cause = explainReplacement(replacement, backgroundKeys, subject);
    if (cause) return cause;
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
  backgroundKeys: ReadonlySet<string>,
  subject: Subject,
): Overwrite | undefined {
  if (replacement.write.request.body.type === "cas") {
    return explainCas(replacement, subject);
  }
  if (repeatsOwnCas(replacement)) return undefined;

  const readReply = findTriggeringReply(replacement, subject);
  if (readReply) return explainWriteAfterRead(replacement, readReply, subject);
  const outdatedRead = findOutdatedRead(replacement, backgroundKeys, subject);
  return outdatedRead
    ? toOverwriteAfterRead(replacement, outdatedRead.reply)
    : explainBlindWrite(replacement, subject);
}

/** In lww-kv, the last-write-wins store, a `cas` can match an outdated value. */
function explainCas(
  replacement: Replacement,
  subject: Subject,
): Overwrite | undefined {
  const { write, replaced } = replacement;
  const seen = write.request.body["from"];
  if (areEquivalent(seen, replaced.value, subject)) return undefined;
  return { ...toOverwrite(replacement), seen };
}

/** Returns an overwrite if a write without a read has lost data. */
function explainBlindWrite(
  replacement: Replacement,
  subject: Subject,
): Overwrite | undefined {
  // A transaction may ask for a write without a read.
  if (subject.table.dataKind === "transactions") return undefined;
  const { write, replaced } = replacement;
  const isHarmless = knewReplacedValue(replacement) ||
    areEquivalent(write.value, replaced.value, subject) ||
    mayBeMirror(replacement, subject);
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
  backgroundKeys: ReadonlySet<string>,
  subject: Subject,
): Access | undefined {
  if (lastRead === undefined || crash) return undefined;
  if (lastRead.reply.arrivedMs > write.request.sentMs) return undefined;
  if (areEquivalent(lastRead.value, replaced.value, subject)) return undefined;
  if (backgroundKeys.has(write.storeKey)) return undefined;
  const additions = findPendingAdditions(lastRead, subject.table);
  return isDuringAny(write, additions) ? lastRead : undefined;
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

function toOverwrite({ write, replaced, crash }: Replacement): Overwrite {
  return {
    kind: "overwrite",
    node: write.request.src,
    atMs: write.reply.sentMs,
    messages: [write.request, replaced.request],
    latest: toStoredVersion(replaced),
    crash,
    remedy: write.request.dest === "lww-kv"
      ? { kind: "use-lin-kv" }
      : undefined,
  };
}

function toOverwriteAfterRead(
  replacement: Replacement,
  readReply: TracedMessage,
): Overwrite {
  const cause = toOverwrite(replacement);
  const [write, replacedWrite] = cause.messages;
  const seen = readReply.body["value"];
  return {
    ...cause,
    seen,
    messages: [write, replacedWrite, readReply],
    remedy: cause.remedy ?? { kind: "use-cas" },
  };
}

/** Relates the committed offsets that one node lists to the commits at other nodes. */
import { addToGroup } from "../../../util/group_by.ts";
import type { HistoryEntry } from "../history.ts";
import {
  isCommit,
  isListing,
  isTrustedSuccess,
  type Offset,
} from "./operations.ts";

/** A client's attempt to commit an offset of one log. */
export interface CommitAttempt {
  entry: HistoryEntry;
  offset: Offset;
}

/** The answer of a node for one log. */
export interface ListedOffset {
  listing: HistoryEntry;
  key: string;
  offset: Offset | undefined;
  /** Whether only other nodes were asked to commit this offset. */
  isFromOtherNode: boolean;
  /** The first higher offset that another node had confirmed before the listing. */
  missed: CommitAttempt | undefined;
}

/** Returns each log's answer in each successful listing. */
export function listedOffsets(
  history: readonly HistoryEntry[],
): ListedOffset[] {
  const attemptsByKey = new Map<string, CommitAttempt[]>();
  for (const entry of history.filter(isCommit)) {
    for (const [key, offset] of Object.entries(entry.value)) {
      addToGroup(attemptsByKey, key, { entry, offset });
    }
  }
  const listings = history.filter(isTrustedSuccess).filter(isListing);
  return listings.flatMap((listing) =>
    listing.value.map((key) => {
      const answer = { listing, key, offset: listing.result[key] };
      const attempts = attemptsByKey.get(key) ?? [];
      return {
        ...answer,
        isFromOtherNode: isFromOtherNode(answer, attempts),
        missed: findMissed(answer, attempts),
      };
    })
  );
}

type Answer = Pick<ListedOffset, "listing" | "offset">;

function isFromOtherNode(
  { listing, offset = 0 }: Answer,
  attempts: readonly CommitAttempt[],
): boolean {
  // Nodes may report 0 or -1 for a log without a committed offset.
  if (offset <= 0) return false;
  const sources = attempts.filter((attempt) =>
    attempt.offset === offset && attempt.entry.invokedAt <= listing.completedAt
  );
  return sources.length > 0 &&
    sources.every(({ entry }) => entry.node !== listing.node);
}

function findMissed(
  { listing, offset = 0 }: Answer,
  attempts: readonly CommitAttempt[],
): CommitAttempt | undefined {
  return attempts.find(({ entry, offset: committed }) => {
    const wasConfirmedElsewhere = entry.status === "ok" &&
      entry.node !== listing.node && entry.completedAt < listing.invokedAt;
    return wasConfirmedElsewhere && committed > offset && committed > 0;
  });
}

/** Keeps the messages of a stored run from being linked to requests that never arrived. */
import {
  type AddressedBody,
  isReplyLike,
} from "../../testing/explain/messages/linker.ts";

/** The delivery of a stored message. The new messages of a replayed node have neither field. */
export interface Fate {
  lost?: string | undefined;
  arrived?: readonly number[] | undefined;
}

/**
 * Returns the request that a message's id has matched, if the message can be
 * its reply. An `in_reply_to` of 0 may just be unset, which it is if that
 * request was lost. `Links` has the same rule for the messages of a trace.
 */
export function confirmRequest<Request extends Fate>(
  { body }: AddressedBody,
  request: Request | undefined,
): Request | undefined {
  if (request === undefined) return undefined;
  const isLost = request.lost !== undefined && request.arrived?.length === 0;
  return isReplyLike({ body }) || !isLost ? request : undefined;
}

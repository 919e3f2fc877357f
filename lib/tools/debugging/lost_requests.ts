/** Keeps the messages of a stored run from being linked to requests that never arrived. */
import {
  type AddressedBody,
  mayAnswer,
} from "../../testing/causes/messages/linker.ts";

/** The delivery of a stored message. The new messages of a replayed node have neither field. */
export interface Fate {
  lost?: string | undefined;
  arrived?: readonly number[] | undefined;
}

/** Returns the request that a message's id has matched, if the message can be its reply. */
export function confirmRequest<Request extends Fate>(
  message: AddressedBody,
  request: Request | undefined,
): Request | undefined {
  if (request === undefined) return undefined;
  const isRequestLost = request.lost !== undefined &&
    request.arrived?.length === 0;
  return mayAnswer(message, { isRequestLost }) ? request : undefined;
}

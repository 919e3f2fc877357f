/** Finds a program that crashed because a peer's message had no `type`. */
import { hasArrived } from "../messages/message.ts";
import type { Subject } from "../messages/subject.ts";
import type { MissingType } from "./cause.ts";

/** Matches errors such as `KeyError: 'type'` and `No handler for …`. */
const MISSING_TYPE_ERROR = /["'`]type["'`]|no handler/i;
/**
 * Matches a quoted message that does have a type, such as `{"type":"read"}`.
 */
const MESSAGE_WITH_TYPE = /"type":\s*"\w/;

/**
 * Explains the run's first crash if the error output complains about a message
 * type, and the last message that the node received from a peer or a service
 * had no `type`. "Last" refers to the order of sending.
 */
export function findMissingType({ table }: Subject): MissingType | undefined {
  const exit = table.pipeEvents.find(({ e }) => e === "exit");
  if (exit?.text === undefined) return undefined;
  if (!MISSING_TYPE_ERROR.test(exit.text)) return undefined;
  // If the error quotes a message with a type, the node failed on that message.
  if (MESSAGE_WITH_TYPE.test(exit.text)) return undefined;

  const lastInput = table.internal.findLast((message) =>
    message.dest === exit.node && hasArrived(message)
  );
  if (!lastInput || Object.hasOwn(lastInput.body, "type")) return undefined;
  return {
    kind: "no-type",
    node: lastInput.dest,
    atMs: lastInput.sentMs,
    messages: [lastInput],
  };
}

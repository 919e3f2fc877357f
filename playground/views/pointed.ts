/** The hovered message, in the picture or in a list. */
import { signal } from "@preact/signals";
import { fetchMessage } from "../page/run.ts";
import type { MessageDetails } from "../panels.ts";
import type { Point } from "./geometry.ts";

/**
 * The hovered message's number and, if it is hovered in the picture, the
 * position of the pointer.
 */
export const pointedAt = signal<
  { m: number; at: Point | undefined } | undefined
>(undefined);
/** The details of the hovered message, once the worker has sent them. */
export const pointed = signal<MessageDetails | undefined>(undefined);

/** The number of the message whose details were requested last. */
let requested: number | undefined;

pointedAt.subscribe((pointer) => {
  if (pointer?.m === requested) return;
  requested = pointer?.m;
  pointed.value = undefined; // in another run, the number may belong to another message
  if (pointer !== undefined) loadDetails(pointer.m);
});

async function loadDetails(m: number): Promise<void> {
  // The call fails if the run has been replaced, and then there is nothing to
  // show.
  const details = await fetchMessage(m).catch(() => undefined);
  if (m === requested) pointed.value = details;
}

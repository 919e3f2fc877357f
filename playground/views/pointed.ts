/** The hovered message, in the picture or in a list. */
import { signal } from "@preact/signals";
import { lookAt } from "../page/run.ts";
import type { MessageDetails } from "../panels.ts";
import type { Point } from "./geometry.ts";

/** The message's number, and the position of the pointer if it is in the picture. */
export const pointedAt = signal<
  { m: number; at: Point | undefined } | undefined
>(undefined);
/** The details of the message, once they are available. */
export const pointed = signal<MessageDetails | undefined>(undefined);

/** The number of the message whose details were requested last. */
let requested: number | undefined;

pointedAt.subscribe((pointer) => {
  if (pointer?.m === requested) return;
  requested = pointer?.m;
  pointed.value = undefined; // in another run, the number may belong to another message
  if (pointer !== undefined) lookUp(pointer.m);
});

async function lookUp(m: number): Promise<void> {
  // It fails if the run has been replaced. Then there is nothing to show.
  const details = await lookAt(m).catch(() => undefined);
  if (m === requested) pointed.value = details;
}

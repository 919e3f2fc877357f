/** The player's worker: answers what the page asks about the recording. */
import type { Asked, Told } from "../protocol.ts";
import { type StoredRecording, withTrace } from "./recording.ts";
import { RecordedSession } from "./session.ts";

const { recording } = globalThis as unknown as { recording: StoredRecording };
const session = new RecordedSession(withTrace(recording));
const tell = (told: Told) => postMessage(told);

globalThis.onmessage = async ({ data }: MessageEvent<Asked>) => {
  const { id, name, args } = data;
  try {
    const does = session[name] as (...args: unknown[]) => Promise<unknown>;
    tell({ id, result: await does.apply(session, args) });
  } catch (error) {
    tell({ id, error: { message: (error as Error).message } });
  }
};
tell({ alive: true });

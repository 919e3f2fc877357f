/** The player's worker: answers what the page asks about the recording. */
import { errorMessage } from "../../lib/util/describe_error.ts";
import type { WorkerCall, WorkerReply } from "../protocol.ts";
import { type StoredRecording, withTrace } from "./recording.ts";
import { RecordedSession } from "./session.ts";

// The report puts its recording in front of this script.
const { recording } = globalThis as unknown as { recording: StoredRecording };
const session = new RecordedSession(withTrace(recording));
const tell = (told: WorkerReply) => postMessage(told);

globalThis.onmessage = async ({ data }: MessageEvent<WorkerCall>) => {
  const { id, name, args } = data;
  try {
    const method = session[name] as (...args: unknown[]) => Promise<unknown>;
    tell({ id, result: await method.apply(session, args) });
  } catch (error) {
    tell({ id, error: { message: errorMessage(error) } });
  }
};
tell({ alive: true });

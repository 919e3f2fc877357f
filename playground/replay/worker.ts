/**
 * The web worker of a report's player. It answers the page's calls from the
 * embedded recording.
 */
import { errorMessage } from "../../lib/util/describe_error.ts";
import type { WorkerCall, WorkerReply } from "../protocol.ts";
import { type StoredRecording, withTrace } from "./recording.ts";
import { RecordedSession } from "./session.ts";

// The report puts its recording in front of this script.
const { recording } = globalThis as unknown as { recording: StoredRecording };
const session = new RecordedSession(withTrace(recording));
const sendReply = (reply: WorkerReply) => postMessage(reply);

globalThis.onmessage = async ({ data }: MessageEvent<WorkerCall>) => {
  const { id, name, args } = data;
  try {
    const method = session[name] as (...args: unknown[]) => Promise<unknown>;
    sendReply({ id, result: await method.apply(session, args) });
  } catch (error) {
    sendReply({ id, error: { message: errorMessage(error) } });
  }
};
sendReply({ alive: true });

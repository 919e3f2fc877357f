/** Messages that nodes send without requests. */
import type { RealTime } from "../process/real_time.ts";
import type { MessageLog } from "./message_log.ts";

/** How long one measurement takes, in ms, and how many count. */
const INTERVAL_MS = 100;
const MEASUREMENTS = 4;
/** How long the effects of the last requests last, in ms, and in latencies: messages may take several hops. */
const AFTERMATH_MS = 200;
const AFTERMATH_HOPS = 10;
/** How long nodes may take to catch up after a partition, in ms: many retry once a second. */
const RECOVERY_MS = 2000;

/**
 * Measures how many messages idle nodes send to each other and to services.
 *
 * @param time Real time.
 * @param messages All messages so far.
 * @param latencyMs The mean latency between nodes, in ms.
 * @param isRecovering Whether a partition has just ended.
 * @returns Messages per second; 0 as soon as nodes are silent for 100 ms.
 */
export async function measureIdleTraffic(
  time: RealTime,
  messages: MessageLog,
  latencyMs: number,
  isRecovering: boolean,
): Promise<number> {
  const ignored = Math.ceil(
    ((isRecovering ? RECOVERY_MS : AFTERMATH_MS) +
      AFTERMATH_HOPS * latencyMs) / INTERVAL_MS,
  );
  let [fromUs, count] = [0, 0];
  for (let i = 0; i < ignored + MEASUREMENTS; i++) {
    if (i === ignored) [fromUs, count] = [time.nowUs(), messages.betweenNodes];
    const before = messages.betweenNodes;
    await time.sleep(INTERVAL_MS);
    if (messages.betweenNodes === before) return 0;
  }
  return (messages.betweenNodes - count) / ((time.nowUs() - fromUs) / 1e6);
}

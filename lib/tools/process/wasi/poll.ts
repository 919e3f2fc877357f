/**
 * The system call `poll_oneoff`, with which a program sleeps and waits for
 * input.
 */
import type { Scheduler } from "./scheduler.ts";
import { type Fd, wasi } from "./shim.ts";
import { Input } from "./streams.ts";

/**
 * The layouts of WASI's `subscription` and `event`: their sizes, and the
 * offsets of their fields.
 */
const SUBSCRIPTION = { bytes: 48, type: 8, id: 16, timeout: 24, flags: 40 };
const EVENT = { bytes: 32, error: 8, type: 10, available: 16 };

/** One of the things that a program waits for. */
interface Subscription {
  userdata: bigint;
  type: number;
  error: number;
  /** The time on the monotonic clock at which the subscription is ready. */
  dueNs: number;
  /** Whether input makes the subscription ready. */
  wantsInput: boolean;
}

/** The arguments of the call. */
export interface Poll {
  memory: DataView;
  subscriptionsAddress: number;
  eventsAddress: number;
  count: number;
}

/**
 * Blocks until some subscriptions are ready, writes their events, and returns
 * their number. Returns 0 if the call must fail.
 */
export function poll(
  { memory, subscriptionsAddress, eventsAddress, count }: Poll,
  scheduler: Scheduler,
  fds: readonly Fd[],
): number {
  const subscriptions: Subscription[] = [];
  let untilNs = Infinity;
  for (let i = 0; i < count; i++) {
    const at = subscriptionsAddress + i * SUBSCRIPTION.bytes;
    const subscription = readSubscription(memory, at, scheduler, fds);
    subscriptions.push(subscription);
    untilNs = Math.min(untilNs, subscription.dueNs);
  }
  const isReady = ({ dueNs, wantsInput }: Subscription) =>
    dueNs <= scheduler.nowNs || (wantsInput && scheduler.hasInput);
  while (!subscriptions.some(isReady)) {
    scheduler.wait(untilNs);
    if (scheduler.takeFailure()) return 0;
  }
  const ready = subscriptions.filter(isReady);
  ready.forEach(({ userdata, type, error, wantsInput }, i) => {
    const at = eventsAddress + i * EVENT.bytes;
    const available = wantsInput ? scheduler.channel.stdin.length : 0;
    new Uint8Array(memory.buffer, at, EVENT.bytes).fill(0);
    memory.setBigUint64(at, userdata, true);
    memory.setUint16(at + EVENT.error, error, true);
    memory.setUint8(at + EVENT.type, type);
    memory.setUint32(at + EVENT.available, available, true);
  });
  return ready.length;
}

function readSubscription(
  memory: DataView,
  at: number,
  scheduler: Scheduler,
  fds: readonly Fd[],
): Subscription {
  const userdata = memory.getBigUint64(at, true);
  const type = memory.getUint8(at + SUBSCRIPTION.type);
  const id = memory.getUint32(at + SUBSCRIPTION.id, true);
  if (type !== wasi.EVENTTYPE_CLOCK) {
    const wantsInput = type === wasi.EVENTTYPE_FD_READ &&
      fds[id] instanceof Input;
    const error = fds[id] ? wasi.ERRNO_SUCCESS : wasi.ERRNO_BADF;
    const dueNs = wantsInput ? Infinity : 0;
    return { userdata, type, error, dueNs, wantsInput };
  }
  const timeoutNs = memory.getBigUint64(at + SUBSCRIPTION.timeout, true);
  const isAbsolute = memory.getUint16(at + SUBSCRIPTION.flags, true) &
    wasi.SUBCLOCKFLAGS_SUBSCRIPTION_CLOCK_ABSTIME;
  const offsetNs = id === wasi.CLOCKID_REALTIME ? scheduler.wallOffsetNs : 0n;
  const dueNs = isAbsolute
    ? Number(timeoutNs - offsetNs)
    : scheduler.nowNs + Number(timeoutNs);
  const error = wasi.ERRNO_SUCCESS;
  return { userdata, type, error, dueNs, wantsInput: false };
}

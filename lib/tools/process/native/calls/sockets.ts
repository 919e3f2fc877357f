/**
 * System calls with a socket's address. They fail as on a machine without a
 * network, so nothing leaves the node.
 */
import { Buffer } from "node:buffer";
import { ERRNO } from "../linux.ts";
import { REAL } from "../outcome.ts";
import type { Thread } from "../tasks.ts";
import type { Handlers } from "./handler.ts";

const AF_UNSPEC = 0;
const AF_UNIX = 1;
const AF_INET = 2;
const AF_INET6 = 10;
const AF_NETLINK = 16;
/** The size of `struct sockaddr_un`, the largest address. */
const MAX_ADDRESS = 110;

/** A range of a thread's memory that holds an address. */
type Place = readonly [at: number, length: number];

interface Address {
  /** The address as users write it, such as "127.0.0.1:6379". */
  name: string;
  isUnix: boolean;
}

/**
 * Returns `undefined` if a call has no address, or asks the kernel, as for the
 * network interfaces.
 */
function readAddress(thread: Thread, [at, length]: Place): Address | undefined {
  const bytes = Buffer.alloc(MAX_ADDRESS);
  bytes.set(thread.read(at, Math.min(length >>> 0, MAX_ADDRESS)));
  const family = bytes.readUint16LE(0);
  if (family === AF_UNSPEC || family === AF_NETLINK) return undefined;
  return { name: formatAddress(family, bytes), isUnix: family === AF_UNIX };
}

/**
 * Formats a `struct sockaddr`. After the family's two bytes comes either a
 * path, or a port and then the address.
 */
function formatAddress(family: number, bytes: Buffer): string {
  const port = bytes.readUint16BE(2);
  switch (family) {
    case AF_UNIX: {
      // An abstract name starts with a null byte, and every name ends with one.
      const path = bytes.toString("utf8", 2).replace(/^\0/, "@");
      return path.replace(/\0.*/s, "");
    }
    case AF_INET:
      return `${bytes.subarray(4, 8).join(".")}:${port}`;
    case AF_INET6: {
      // Put a colon between the groups of four hex digits.
      const groups = bytes.toString("hex", 8, 24).replace(/.{4}(?=.)/g, "$&:");
      const { host } = new URL(`http://[${groups}]`); // this shortens it
      return `${host}:${port}`;
    }
    default:
      return `an address of family ${family}`;
  }
}

/** Refuses a call that would reach an address. */
export function checkDestination(
  thread: Thread,
  place: Place,
): number | typeof REAL {
  const [pointer] = place;
  if (pointer === 0) return REAL; // the call names no destination
  const address = readAddress(thread, place);
  if (address === undefined) return REAL;
  const error = address.isUnix ? "ECONNREFUSED" : "ENETUNREACH";
  return refuse(thread, address, error);
}

function refuse(
  { node }: Thread,
  { name, isUnix }: Address,
  error: keyof typeof ERRNO,
): number {
  // Libraries look for local services, and offer some, without needing them.
  node.refused({ kind: "address", name, isProbe: isUnix });
  return -ERRNO[error];
}

export const SOCKET_CALLS: Handlers = {
  connect: (thread) =>
    checkDestination(thread, [thread.long(1), thread.int(2)]),
  bind(thread) {
    const address = readAddress(thread, [thread.long(1), thread.int(2)]);
    if (address === undefined) return REAL;
    // Port 0 lets the kernel choose. No other process could learn that port, so
    // pretend success.
    if (!address.isUnix && address.name.endsWith(":0")) return 0;
    return refuse(thread, address, "EADDRNOTAVAIL");
  },
  listen: (thread) =>
    refuse(
      thread,
      { name: "a port to listen on", isUnix: false },
      "EADDRNOTAVAIL",
    ),
};

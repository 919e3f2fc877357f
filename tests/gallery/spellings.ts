/** Other ways to write a node's messages. None of them changes what the node does. */
import type { Random } from "../../lib/util/random.ts";

export type Body = Record<string, unknown>;

export interface Sending {
  src: string;
  dest: string;
  sentUs: number;
  /** The body as the node wrote it. */
  plain: Body;
}

export type Respell = (body: Body, sending: Sending) => Body;

/** The facts of the plain run from which a spelling can choose awkward values. */
export interface Setting {
  random: Random;
  /** A number that the verdict is about. */
  value: number;
  /** The bodies of all messages between nodes. */
  bodies: readonly Body[];
}

export type Spellings = Record<string, (setting: Setting) => Respell>;

const PROTOCOL = ["type", "msg_id", "in_reply_to", "code", "text"];
const EPOCH_MS = Date.UTC(2026, 0);

function payloadOf(body: Body): Body {
  return Object.fromEntries(
    Object.entries(body).filter(([name]) => !PROTOCOL.includes(name)),
  );
}

/** Replaces the fields that are not the protocol's, if there are any. */
function withPayload(change: (payload: Body) => Body): Respell {
  return (body) => {
    const own = Object.entries(body).filter(([name]) =>
      PROTOCOL.includes(name)
    );
    return own.length === Object.keys(body).length
      ? body
      : { ...Object.fromEntries(own), ...change(payloadOf(body)) };
  };
}

function eachField(
  change: (value: unknown, name: string) => [string, unknown],
): Respell {
  return withPayload((payload) =>
    Object.fromEntries(
      Object.entries(payload).map(([name, value]) => change(value, name)),
    )
  );
}

function eachNumber(change: (value: number) => unknown): Respell {
  const changed = (value: unknown): unknown =>
    Array.isArray(value)
      ? value.map(changed)
      : typeof value === "number"
      ? change(value)
      : value;
  return eachField((value, name) => [name, changed(value)]);
}

function eachType(change: (type: string) => string): Respell {
  return (body) =>
    typeof body.type === "string" && body.type !== "error"
      ? { ...body, type: change(body.type) }
      : body;
}

function adding(fields: (sending: Sending) => Body): Respell {
  return (body, sending) => ({ ...fields(sending), ...body });
}

/** Returns a function that counts its calls with each key. */
function counter(first: number): (key: string) => number {
  const counts = new Map<string, number>();
  return (key) => counts.set(key, (counts.get(key) ?? first - 1) + 1).get(key)!;
}

/** Returns a function that numbers the different names. */
function numbering(prefix: string): (name: string) => string {
  const names = new Set<string>();
  return (name) => prefix + [...names.add(name)].indexOf(name);
}

/** Other forms of the values. Only peers accept them. */
export const FORMS: Spellings = {
  "zero fields": ({ bodies }) => {
    const zeros = Object.entries(payloadOf(Object.assign({}, ...bodies)))
      .map((
        [name, value],
      ) => [
        name,
        typeof value === "number" ? 0 : typeof value === "string" ? "" : null,
      ]);
    return adding(() => Object.fromEntries(zeros));
  },
  "values in lists": () => eachNumber((value) => [value]),
  "values as text": () => eachNumber(String),
  "values as keys": () => eachNumber((value) => ({ [value]: true })),
  "values in objects": () => eachNumber((value) => ({ value })),
  "values with a version": () => eachNumber((item) => ({ item, version: 1 })),
};

/** Further fields, which services accept, too. */
export const ADDITIONS: Spellings = {
  "constant": () => adding(() => ({ version: 1 })),
  "constant like the value": ({ value }) => adding(() => ({ epoch: value })),
  "constant text": () =>
    adding(() => ({ protocol: "gossip/2", urgent: false })),
  "counter": ({ random }) => {
    const next = counter(random.pick([0, 1, 1000]));
    return adding(({ src }) => ({ count: next(src) }));
  },
  "counter for each link": ({ random }) => {
    const next = counter(random.int(2));
    return adding(({ src, dest }) => ({ seq: next(`${src} ${dest}`) }));
  },
  "hop count": () => {
    const hopsTo = new Map<string, number>();
    return adding(({ src, dest, plain }) => {
      const content = JSON.stringify(payloadOf(plain));
      if (content === "{}") return {};
      const hops = hopsTo.get(src + content) ?? 0;
      hopsTo.set(dest + content, hops + 1);
      return { hops };
    });
  },
  "constant zero": () => adding(() => ({ term: 0 })),
  "constant list": () => adding(() => ({ protocols: [1, 2] })),
  "number of the sender": () =>
    adding(({ src }) => ({ shard: src.charCodeAt(1) % 8 })),
  "random number": ({ random }) =>
    adding(() => ({ nonce: random.int(2 ** 30) })),
  "id with the sender": () => {
    const next = counter(1);
    return adding(({ src }) => ({ id: `${src}-${next(src)}` }));
  },
  "Lamport clock": () => {
    const clocks: Record<string, number> = {};
    return adding(({ src, dest }) => {
      const clock = clocks[src] = (clocks[src] ?? 0) + 1;
      clocks[dest] = Math.max(clock, clocks[dest] ?? 0);
      return { clock };
    });
  },
  "vector clock": () => {
    const clock: Record<string, number> = {};
    return adding(({ src }) => {
      clock[src] = (clock[src] ?? 0) + 1;
      return { vector: { ...clock } };
    });
  },
  "time since the start": () =>
    adding(({ sentUs }) => ({ uptime: sentUs / 1e6 })),
  "time in ms": () =>
    adding(({ sentUs }) => ({ ts: EPOCH_MS + Math.floor(sentUs / 1000) })),
  "time in seconds": () =>
    adding(({ sentUs }) => ({ at: EPOCH_MS / 1000 + sentUs / 1e6 })),
  "time as text": () =>
    adding(({ sentUs }) => ({
      date: new Date(EPOCH_MS + sentUs / 1000).toISOString(),
    })),
  "uuid": ({ random }) =>
    adding(() => ({
      uuid: "xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx".replace(
        /x/g,
        () => random.int(16).toString(16),
      ),
    })),
  "sender": () => adding(({ src }) => ({ sender: src })),
  "receiver": () => adding(({ dest }) => ({ receiver: dest })),
  "zero in_reply_to": () => adding(() => ({ in_reply_to: 0 })),
  "null in_reply_to": () => adding(() => ({ in_reply_to: null })),
  "zero msg_id": () => adding(() => ({ msg_id: 0 })),
};

/** Other names and places for all fields. Only peers accept them. */
export const LAYOUTS: Spellings = {
  "acks without _ok": () =>
    eachType((type) => type.replace(/(.*)_ok$/, "got_$1")),
  "renamed types": () => eachType(numbering("t")),
  "renamed fields": () => {
    const rename = numbering("f");
    return eachField((value, name) => [rename(name), value]);
  },
  "shuffled fields": ({ random }) => (body) =>
    Object.fromEntries(random.shuffle(Object.entries(body))),
  "nested": () => withPayload((data) => ({ payload: { data } })),
  "batch of one": () => withPayload((one) => ({ batch: [one] })),
};

/** Encodings that hide the values. */
export const OPAQUE: Spellings = {
  "base64": () => withPayload((all) => ({ data: btoa(JSON.stringify(all)) })),
  "JSON in a string": () =>
    withPayload((all) => ({ data: JSON.stringify(all) })),
  "bytes": () =>
    withPayload((all) => ({
      data: [...new TextEncoder().encode(JSON.stringify(all))],
    })),
  "hexadecimal": () => eachNumber((value) => `0x${value.toString(16)}`),
  "scrambled numbers": () => eachNumber((value) => value ^ 0x5a5a),
};

/** Combines spellings, in the order in which a node would apply them. */
export function composed(
  names: readonly string[],
  setting: Setting,
  nodes: readonly string[],
): (sending: Sending) => Body {
  const steps = Object.entries({
    ...OPAQUE,
    ...FORMS,
    ...ADDITIONS,
    ...LAYOUTS,
  })
    .filter(([name]) => names.includes(name))
    .map(([name, start]) => ({ name, respell: start(setting) }));
  return (sending) => {
    const { src, dest, plain } = sending;
    if (!nodes.includes(src)) return plain;
    return steps
      .filter(({ name }) =>
        nodes.includes(dest) || dest.endsWith("-kv") && name in ADDITIONS
      )
      .reduce((body, { respell }) => respell(body, sending), plain);
  };
}

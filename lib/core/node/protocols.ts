/**
 * The protocols of Maelstrom's workloads and services, as described in its
 * `doc/workloads.md` and `doc/services.md`. Use them as `new Node<EchoProtocol>()`.
 * `Value` and `Key` are the types of the values and keys, as in
 * `BroadcastProtocol<number>`.
 *
 * @module
 */

/** No fields besides `type` and ids. */
export type NoFields = Record<never, never>;

/** The protocol of the workload `echo`. */
export interface EchoProtocol<Value = unknown> {
  /** Returns the value that the request contains. */
  echo: { request: { echo: Value }; reply: { echo: Value } };
}

/** The protocol of the workload `unique-ids`. */
export interface UniqueIdsProtocol<Value = unknown> {
  /** Returns a new, globally unique id of any type. */
  generate: { request: NoFields; reply: { id: Value } };
}

/** The protocol of the workload `broadcast`. */
export interface BroadcastProtocol<Value = unknown> {
  /** Suggests peers for each node. Sent once, after `init`. */
  topology: {
    request: { topology: Record<string, string[]> };
    reply: NoFields;
  };
  /** Sends a message to all nodes. */
  broadcast: { request: { message: Value }; reply: NoFields };
  /** Returns all messages that the node has received. */
  read: { request: NoFields; reply: { messages: Value[] } };
}

/** The protocol of the workload `g-set`, a grow-only set. */
export interface GSetProtocol<Value = unknown> {
  /** Adds an element. */
  add: { request: { element: Value }; reply: NoFields };
  /** Returns all elements. */
  read: { request: NoFields; reply: { value: Value[] } };
}

/**
 * The protocol of the workloads `g-counter` and `pn-counter`. In the latter,
 * `delta` may be negative.
 */
export interface CounterProtocol {
  /** Adds to the counter. */
  add: { request: { delta: number }; reply: NoFields };
  /** Returns the counter's value. */
  read: { request: NoFields; reply: { value: number } };
}

/**
 * The protocol of the workload `lin-kv`, and of the services `lin-kv`, `seq-kv`
 * and `lww-kv`.
 */
export interface KvProtocol<Value = unknown, Key = unknown> {
  /** Returns the value of a key, or error 20 if the key does not exist. */
  read: { request: { key: Key }; reply: { value: Value } };
  /** Sets the value of a key. */
  write: { request: { key: Key; value: Value }; reply: NoFields };
  /**
   * Replaces the value of a key if it is `from`. Otherwise returns error 22, or
   * 20 if the key does not exist.
   */
  cas: {
    request: {
      key: Key;
      from: Value;
      to: Value;
      /** Creates the key if it does not exist. */
      create_if_not_exists?: boolean;
    };
    reply: NoFields;
  };
}

/** The protocol of the service `lin-tso`, which returns timestamps. */
export interface TsoProtocol {
  /** Returns an integer greater than all previous ones. */
  ts: { request: NoFields; reply: { ts: number } };
}

/** The protocol of the workload `kafka`: logs by key, with a message at each offset. */
export interface KafkaProtocol<Value = unknown> {
  /** Appends a message to a log, and returns its offset. */
  send: { request: { key: string; msg: Value }; reply: { offset: number } };
  /** Returns messages from several logs, starting at the given offsets. */
  poll: {
    request: { offsets: Record<string, number> };
    reply: { msgs: Record<string, [offset: number, msg: Value][]> };
  };
  /** Marks messages as processed, up to and including an offset of each log. */
  commit_offsets: {
    request: { offsets: Record<string, number> };
    reply: NoFields;
  };
  /** Returns the committed offsets of several logs. Unknown logs are omitted. */
  list_committed_offsets: {
    request: { keys: string[] };
    reply: { offsets: Record<string, number> };
  };
}

/** A read in a transaction. In a request its value is `null`. */
export type TxnRead<Value = unknown, Key = unknown> = [
  f: "r",
  key: Key,
  value: Value | null,
];

/**
 * An operation of `txn-list-append`. The value of a read is `Value[] | null`, or
 * `unknown` if `Value` isn't specified, which `unknown extends Value` detects.
 */
export type ListAppendOperation<Value = unknown, Key = unknown> =
  | TxnRead<unknown extends Value ? Value : Value[], Key>
  | [f: "append", key: Key, element: Value];

/** The protocol of the workload `txn-list-append`: transactions on lists. */
export interface TxnListAppendProtocol<Value = unknown, Key = unknown> {
  /** Executes a transaction. The reply contains the values read. */
  txn: Txn<ListAppendOperation<Value, Key>>;
}

/** An operation of `txn-rw-register`. */
export type RwRegisterOperation<Value = unknown, Key = unknown> =
  | TxnRead<Value, Key>
  | [f: "w", key: Key, value: Value];

/** The protocol of the workload `txn-rw-register`: transactions on registers. */
export interface TxnRwRegisterProtocol<Value = unknown, Key = unknown> {
  /** Executes a transaction. The reply contains the values read. */
  txn: Txn<RwRegisterOperation<Value, Key>>;
}

/** The request and reply of a transaction. */
export interface Txn<Operation> {
  /** The operations, in order. */
  request: { txn: Operation[] };
  /** The same operations, with the values read. */
  reply: { txn: Operation[] };
}

/** Other ways to name a store's keys, and to write their values. */
import type { Body, Sending } from "./spellings.ts";

interface StoreSpelling {
  /** @param rank The key's place among all keys of the run. */
  key?: (key: string, rank: number) => unknown;
  value?: (value: unknown) => unknown;
}

export const STORE_SPELLINGS: Record<string, StoreSpelling> = {
  // The key of a log keeps that log's number.
  "keys k1 and k2": {
    key: (key, rank) =>
      /\b\d/.test(key) ? key.replace("-", "") : `k${rank + 1}`,
  },
  "keys with a version": { key: (key) => `v2/${key}` },
  "keys with a suffix": { key: (key) => `${key}/0` },
  "keys in lists": { key: (key) => ["data", key] },
  "wrapped values": { value: (data) => ({ data }) },
  "values with a format": { value: (data) => ({ data, format: 1 }) },
  "values with a name": { value: (data) => ({ data, owner: "n1" }) },
  "values with the next number": {
    value: (data) => ({
      data,
      next: Array.isArray(data) ? data.length : Number(data) + 1,
    }),
  },
  "values as JSON": { value: (data) => JSON.stringify(data) },
  "wrapped values as JSON": {
    value: (data) => JSON.stringify({ data, format: 2 }),
  },
};

/** Changes the requests to stores and their replies alike. `null` stays as it is. */
export function inStores(
  { key, value }: StoreSpelling,
): (sending: Sending) => Body {
  const keys = new Set<unknown>();
  return ({ src, dest, plain }) => {
    if (!src.endsWith("-kv") && !dest.endsWith("-kv")) return plain;
    const body = { ...plain };
    if (key && "key" in body) {
      const rank = [...keys.add(body.key)].indexOf(body.key);
      body.key = key(`${body.key}`, rank);
    }
    for (const field of ["value", "from", "to"]) {
      if (value && body[field] != null) body[field] = value(body[field]);
    }
    return body;
  };
}

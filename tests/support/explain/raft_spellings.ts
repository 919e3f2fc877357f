/** Writes Raft's messages in the ways that people do. */

/** A message in the words of the paper. Indexes count from 1. */
export type Fields = Record<string, unknown> & { type: string };
export type Spelling = (fields: Fields) => Record<string, unknown>;

const HEADER = ["type", "msg_id", "in_reply_to"];
const INDEXES = ["prev_log_index", "last_log_index", "match_index"];
/** The fields of a Go struct that serves for all messages. */
const ZEROS = {
  term: 0,
  last_log_index: 0,
  last_log_term: 0,
  vote_granted: false,
  prev_log_index: 0,
  prev_log_term: 0,
  entries: null,
  leader_commit: 0,
  success: false,
  in_reply_to: 0,
};
/** The names in Kleppmann's lectures. */
const LECTURE: Record<string, string> = {
  prev_log_index: "prefixLen",
  prev_log_term: "prefixTerm",
  entries: "suffix",
  last_log_index: "logLength",
  last_log_term: "logTerm",
  vote_granted: "granted",
  match_index: "ack",
};

function rename(value: unknown, change: (name: string) => string): unknown {
  if (Array.isArray(value)) return value.map((item) => rename(item, change));
  if (!(value instanceof Object)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, inner]) => [
      HEADER.includes(name) ? name : change(name),
      rename(inner, change),
    ]),
  );
}

function renamed(change: (name: string) => string): Spelling {
  return (fields) => rename(fields, change) as Fields;
}

function toCamelCase(name: string): string {
  return name.replace(/_(.)/g, (_, letter) => letter.toUpperCase());
}

function shifted(names: readonly string[], by: number): Spelling {
  return (fields) => {
    const present = names.filter((name) => name in fields);
    const changed = present.map((name) => [name, Number(fields[name]) + by]);
    return { ...fields, ...Object.fromEntries(changed) };
  };
}

function withEntries(
  change: (entry: Fields, index: number) => unknown,
): Spelling {
  return (fields) => {
    const { entries, prev_log_index: previous } = fields;
    if (!Array.isArray(entries)) return fields;
    const first = Number(previous) + 1;
    return { ...fields, entries: entries.map((e, i) => change(e, first + i)) };
  };
}

/** Each of these has all the information of the paper's messages. */
export const SPELLINGS: Readonly<Record<string, Spelling>> = {
  "snake_case": (fields) => fields,
  "camelCase": renamed(toCamelCase),
  "PascalCase": renamed((name) => toCamelCase(`_${name}`)),
  "kebab-case": renamed((name) => name.replaceAll("_", "-")),
  "role prefixes": renamed((name) => toCamelCase(`l_${name}`)),
  "lecture": renamed((name) => LECTURE[name] ?? name),
  "args": ({ type, msg_id, in_reply_to, ...args }) => (
    { type, msg_id, in_reply_to, args }
  ),
  "one type": ({ type, msg_id, in_reply_to, ...fields }) => (
    { type: "raft", msg_id, in_reply_to, message: { [type]: fields } }
  ),
  "positions": ({ prev_log_index: index, prev_log_term: term, ...fields }) =>
    index === undefined ? fields : { ...fields, prev_log: { index, term } },
  "one struct": (fields) => ({ ...ZEROS, ...fields }),
  "no zeros": (fields) =>
    Object.fromEntries(Object.entries(fields).filter(([, value]) => value)),
  "from 0": shifted([...INDEXES, "leader_commit"], -1),
  "after a dummy": shifted([...INDEXES, "leader_commit"], 1),
  "commit as a count": shifted(INDEXES, -1),
  "own indexes": withEntries((entry, index) => ({ ...entry, index })),
  "pairs": withEntries(({ term, op }) => [term, op]),
};

/** These hide some information, or use a field in another sense. */
export const ODD_SPELLINGS: Readonly<Record<string, Spelling>> = {
  "with the previous entry": (fields) => {
    const { entries, prev_log_term: term } = fields;
    if (!Array.isArray(entries)) return fields;
    return { ...fields, entries: [{ term }, ...entries] };
  },
  "last index from 0": shifted(["last_log_index"], -1),
  "last index as a length": shifted(["last_log_index"], 1),
  "next index": shifted(["prev_log_index"], 1),
  "next to commit": shifted(["leader_commit"], 1),
  "entries without terms": withEntries(({ op }) => ({ op })),
  "entries as text": withEntries((entry) => JSON.stringify(entry)),
  "constant ids": (fields) => ({
    ...fields,
    ..."in_reply_to" in fields ? { in_reply_to: 1 } : { msg_id: 1 },
  }),
};

/** Random JSON with integers of up to 128 bits. Its text is built without the library. */
import fc from "./fast_check.ts";

/** Some JSON, and the value that a node must see. */
interface Sample {
  text: string;
  value: unknown;
}

function ofInteger(integer: bigint): Sample {
  const text = `${integer}`;
  const number = Number(text);
  return { text, value: `${number}` === text ? number : integer };
}

function ofPrimitive(value: unknown): Sample {
  const text = JSON.stringify(value);
  return { text, value: JSON.parse(text) };
}

function ofItems(items: Sample[]): Sample {
  const text = `[${items.map(({ text }) => text)}]`;
  return { text, value: items.map(({ value }) => value) };
}

function ofFields(fields: Record<string, Sample>): Sample {
  const entries = Object.entries(fields);
  const texts = entries.map(([key, { text }]) =>
    `${JSON.stringify(key)}:${text}`
  );
  const value = Object.fromEntries(
    entries.map(([key, { value }]) => [key, value]),
  );
  return { text: `{${texts}}`, value };
}

/** Each size is equally likely, so that the sizes around 2^53 and 10^21 occur often. */
const integer = fc.bigInt(0n, 128n).chain((bits) =>
  fc.bigInt(-(1n << bits), 1n << bits)
);
/** An integer beyond 2^53 that JavaScript writes with the same digits. */
const roundInteger = fc.bigInt(1n << 53n, 1n << 69n)
  .map((near) => BigInt(`${Number(near)}`));
const text = fc.oneof(
  fc.string({ unit: "grapheme" }),
  integer.map((digits) => `"${digits}\\`),
  integer.map(String),
);
const primitive = fc.oneof(
  text,
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  fc.constantFrom(null, true, false),
);

export const jsonWithIntegers = fc.letrec<{ json: Sample }>((tie) => ({
  json: fc.oneof(
    { maxDepth: 3 },
    integer.map(ofInteger),
    roundInteger.map(ofInteger),
    primitive.map(ofPrimitive),
    fc.array(tie("json")).map(ofItems),
    fc.dictionary(text, tie("json")).map(ofFields),
  ),
})).json;

/** Puts some JSON into nested arrays. */
export function nest(json: string, levels: number): string {
  return "[".repeat(levels) + json + "]".repeat(levels);
}

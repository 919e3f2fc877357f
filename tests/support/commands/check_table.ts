import { assertEquals } from "@std/assert";

/** Checks a table from inputs to results, and shows all differences at once. */
export async function checkTable(
  find: (input: string) => unknown,
  expected: Record<string, unknown>,
): Promise<void> {
  const found: Record<string, unknown> = {};
  for (const input of Object.keys(expected)) found[input] = await find(input);
  assertEquals(found, expected);
}

/** Returns a table in which all words of a text have the same result. */
export const forAll = (words: string, result: unknown) =>
  Object.fromEntries(words.split(" ").map((word) => [word, result]));

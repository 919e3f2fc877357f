/** Finds a key that appears twice in one object of `gyre.json`. */
import { JSON_STRING } from "../../util/exact_json.ts";
import { Mistake } from "./entry.ts";

/** Matches a brace or a string. It captures the string, and the colon that makes the string a key. */
const STRING_OR_BRACE = new RegExp(
  String.raw`(${JSON_STRING.source})(\s*:)?|[{}]`,
  "g",
);

/** Refuses a repeated key. `JSON.parse` keeps only its last value, so the next `--save` would lose the others. */
export function checkRepeats(json: string): void {
  /** For each open object: its keys so far, and the last of them. */
  const objects: { keys: Set<string>; lastKey: string }[] = [];
  for (const [token, text, colon] of json.matchAll(STRING_OR_BRACE)) {
    if (token === "{") objects.push({ keys: new Set(), lastKey: "" });
    if (token === "}") objects.pop();
    const object = objects.at(-1);
    const isKey = text !== undefined && colon !== undefined;
    if (!isKey || !object) continue;
    const key: string = JSON.parse(text);
    object.lastKey = key;
    if (object.keys.has(key)) {
      const path = objects.map(({ lastKey }) => lastKey);
      throw new Mistake(path, "appears twice: remove one");
    }
    object.keys.add(key);
  }
}

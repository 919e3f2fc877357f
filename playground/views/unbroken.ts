/** Decides where texts may be broken into lines. */

/** Lets JSON be broken between its fields, instead of inside words. */
export function spaced(json: string): string {
  return json.replaceAll(',"', ', "');
}

/** Keeps each time in a text on one line with its unit, and the name of each store in one piece. */
export function unbroken(text: string): string {
  return text.replace(/(\d) (?=m?s\b)/g, "$1\u00a0").replaceAll(
    "-kv",
    "-\u2060kv",
  );
}

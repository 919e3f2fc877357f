/**
 * Tracks which part of the API's documentation is open, and finds that part in
 * the rendered HTML.
 */
import { signal } from "@preact/signals";

/**
 * The API name whose documentation is open, such as "node.every". It is "" for
 * the introductory guide, and `undefined` if the documentation is closed.
 */
export const explained = signal<string | undefined>(undefined);

/**
 * Returns the `<code>` element that explains an API name best, or `undefined`
 * if there is none. For "node.every", it tries "node.every(", "node.every" and
 * "every(", in that order.
 */
export function findExplanation(
  root: Element,
  name: string,
): Element | undefined {
  const codes = Array.from(root.querySelectorAll("code"));
  const inlineCodes = codes.filter(({ parentElement }) =>
    parentElement?.tagName !== "PRE"
  );
  const member = name.slice(name.lastIndexOf(".") + 1);
  for (const text of [`${name}(`, name, `${member}(`]) {
    // A sentence about the name says more than an example that uses it.
    const inSentence = inlineCodes.find(({ textContent }) =>
      textContent.startsWith(text)
    );
    if (inSentence) return inSentence;
    const anywhere = codes.find(({ textContent }) =>
      textContent.includes(text)
    );
    if (anywhere) return anywhere;
  }
  return undefined;
}

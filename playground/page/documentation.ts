/** The state of the API's documentation in the help. */
import { signal } from "@preact/signals";

/** The name whose documentation is open, such as "node.every"; "" for the guide at the start. */
export const explained = signal<string | undefined>(undefined);

/** Returns the element that explains a name best; `undefined` if there is none. */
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
    const found = inlineCodes.find(({ textContent }) =>
      textContent.startsWith(text)
    ) ??
      codes.find(({ textContent }) => textContent.includes(text));
    if (found) return found;
  }
  return undefined;
}

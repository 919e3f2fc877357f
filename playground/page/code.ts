/** Scripts that the page contains as text. */

/** Returns an element that the page's HTML always has. */
export function requireElement(id: string): HTMLElement {
  const element = document.getElementById(id);
  if (element === null) throw new Error(`The page has no element #${id}`);
  return element;
}

/**
 * Returns a URL for a script or worker.
 *
 * @param id The id of the element that contains its code.
 */
export function createScriptUrl(id: string): string {
  const code = requireElement(id).textContent;
  return URL.createObjectURL(new Blob([code], { type: "text/javascript" }));
}

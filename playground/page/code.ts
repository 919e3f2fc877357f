/**
 * Access to the elements of the page's HTML, including the scripts that it
 * embeds as text so that the playground is a single file.
 */

/** Returns an element that the page's HTML always has. */
export function requireElement(id: string): HTMLElement {
  const element = document.getElementById(id);
  if (element === null) throw new Error(`The page has no element #${id}`);
  return element;
}

/**
 * Returns an object URL from which an embedded script or worker can be loaded.
 *
 * @param id The id of the element that contains the script's code.
 */
export function createScriptUrl(id: string): string {
  const code = requireElement(id).textContent;
  return URL.createObjectURL(new Blob([code], { type: "text/javascript" }));
}

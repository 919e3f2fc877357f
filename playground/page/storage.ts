/** Keeps data in the browser, so that it survives a reload. */

/**
 * Whether this page is the player that a report embeds. That player has no
 * address of its own.
 */
export function isInReport(): boolean {
  return location.protocol === "about:";
}

/**
 * Returns the data in local storage under a name, or `undefined` if there is
 * none or storage is not available.
 */
export function stored<T>(name: string): T | undefined {
  try {
    const text = localStorage.getItem(`gyre ${name}`);
    return text === null ? undefined : JSON.parse(text);
  } catch { // the storage is blocked, or the text is damaged
    return undefined;
  }
}

/** Calls a function when another tab has stored data. */
export function onStored<T>(name: string, changed: (data: T) => void): void {
  addEventListener("storage", ({ key }) => {
    const data = key === `gyre ${name}` ? stored<T>(name) : undefined;
    if (data !== undefined) changed(data);
  });
}

/** Stores data. Returns `false` if the storage is full or blocked. */
export function store(name: string, data: unknown): boolean {
  try {
    localStorage.setItem(`gyre ${name}`, JSON.stringify(data));
    return true;
  } catch {
    return false;
  }
}

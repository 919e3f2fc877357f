/** Keeps data in the browser, so that it survives a reload. */

/** Whether this is the player in a report, which has no address of its own. */
export function isInReport(): boolean {
  return location.protocol === "about:";
}

/** Returns stored data; `undefined` if there is none, or storage is not available. */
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

/** Stores data, if storage is available. */
export function store(name: string, data: unknown): void {
  try {
    localStorage.setItem(`gyre ${name}`, JSON.stringify(data));
  } catch {
    // The page works without it.
  }
}

/** The name of the current view in the tab's storage. */
const VIEW_KEY = "gyre view";

/**
 * Returns what the tab showed before a reload; `undefined` if it shows a new address.
 *
 * The browser's history has it for each address. But Chromium forgets it if the
 * address changes just before the reload, as it often does while a run plays. So
 * the latest one is also in the tab's own storage.
 */
export function storedView<T>(): T | undefined {
  const isReload = performance.getEntriesByType("navigation")
    .some((entry) => "type" in entry && entry.type === "reload");
  try {
    const latest = isReload ? sessionStorage.getItem(VIEW_KEY) : null;
    return history.state ?? JSON.parse(latest ?? "null") ?? undefined;
  } catch { // the storage is blocked, or the text is damaged
    return history.state ?? undefined;
  }
}

let hasForgottenView = false;

/** Whether the tab is about to open another address. */
export function isLeaving(): boolean {
  return hasForgottenView;
}

/** Stores what the tab shows. */
export function storeView(view: unknown): void {
  if (isLeaving()) return;
  const text = JSON.stringify(view);
  if (JSON.stringify(history.state) !== text) history.replaceState(view, "");
  try {
    sessionStorage.setItem(VIEW_KEY, text);
  } catch {
    // The history still has the view.
  }
}

/** Forgets what the tab shows, because it will open another address. */
export function forgetView(): void {
  hasForgottenView = true;
  try {
    sessionStorage.removeItem(VIEW_KEY);
  } catch {
    // Without storage, there is nothing to forget.
  }
}

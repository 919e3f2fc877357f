/**
 * Stores the "view" of a browser tab, which is its open file, lesson and panel,
 * so that a reload can restore it.
 */
import { parseJson, stringifyJson } from "../../lib/util/json.ts";

/** The name of the current view in the tab's storage. */
const VIEW_KEY = "gyre view";

/**
 * Returns the view that this tab had before a reload, or `undefined` if the tab
 * shows a new address.
 *
 * The view is stored in the browser's history entry. Chromium loses that state
 * if the address changes just before the reload, as it often does while a run
 * plays. So the latest view is also kept in session storage.
 */
export function storedView<T>(): T | undefined {
  if (history.state) return history.state;
  const isReload = performance.getEntriesByType("navigation")
    .some((entry) => "type" in entry && entry.type === "reload");
  if (!isReload) return undefined;
  try {
    const latest = sessionStorage.getItem(VIEW_KEY);
    return latest === null ? undefined : parseJson(latest);
  } catch { // the storage is blocked, or the text is damaged
    return undefined;
  }
}

let hasForgottenView = false;

/** Whether the tab is about to open another address. */
export function isLeaving(): boolean {
  return hasForgottenView;
}

/** Stores the view, for {@linkcode storedView}. */
export function storeView(view: unknown): void {
  if (isLeaving()) return;
  const text = stringifyJson(view);
  if (stringifyJson(history.state) !== text) history.replaceState(view, "");
  try {
    sessionStorage.setItem(VIEW_KEY, text);
  } catch {
    // The history still has the view.
  }
}

/**
 * Discards the stored view and stores no further ones, because the tab is about
 * to open another address.
 */
export function forgetView(): void {
  hasForgottenView = true;
  try {
    sessionStorage.removeItem(VIEW_KEY);
  } catch {
    // Without storage, there is nothing to forget.
  }
}

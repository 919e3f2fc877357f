/**
 * Keeps the keyboard's focus on the page. Browsers drop it when its control is
 * removed or disabled, and a user of the keyboard then has to start again.
 */
import { useLayoutEffect, useRef } from "preact/hooks";
import { elementOf } from "./elements.ts";

/** The control that the user has focused, and its substitutes, best first. */
let candidates: HTMLElement[] = [];
/** The candidate that has the focus. */
let holder: HTMLElement | undefined;
/** The element that had the focus before a menu or a drawer opened. */
const openers = new WeakMap<HTMLElement, HTMLElement>();

/**
 * Returns a ref for an element such as a menu. When the element appears, its
 * first control gets the focus. When it disappears, {@linkcode keepFocus}
 * returns the focus to where it was.
 */
export function useFocusInside<E extends HTMLElement>(): { current: E | null } {
  const ref = useRef<E>(null);
  useLayoutEffect(() => {
    const box = elementOf(ref);
    // A menu that replaces another one inherits its opener.
    const opener = candidates.find(isUsable);
    if (opener !== undefined) openers.set(box, opener);
    box.querySelector<HTMLElement>("button, select")
      ?.focus({ preventScroll: true });
  }, []);
  return ref;
}

/**
 * Moves the focus from a control that is removed or disabled to the nearest
 * element around it, or to the opener of its menu. The control gets the focus
 * back once it is enabled, unless the user has moved on.
 */
export function keepFocus(): void {
  document.addEventListener("focusin", ({ target }) => {
    if (target === holder || !(target instanceof HTMLElement)) return;
    holder = target;
    candidates = withSubstitutes(target);
  });
  document.addEventListener("focusout", () =>
    // The event may come just before the removal of its target, so look later.
    queueMicrotask(() => {
      const isLeftByUser = holder !== undefined && isUsable(holder) &&
        holder !== document.activeElement;
      if (isLeftByUser) [holder, candidates] = [undefined, []];
    }));
  new MutationObserver(() => {
    const best = candidates.find(isUsable);
    if (best === undefined || best === holder) return;
    holder = best;
    focusAnyElement(best);
  }).observe(document.body, {
    subtree: true,
    childList: true,
    attributes: true,
    attributeFilter: ["disabled", "hidden"],
  });
}

/**
 * Returns an element and its ancestors. A menu is followed by its opener,
 * instead of its parent.
 */
function withSubstitutes(element: HTMLElement): HTMLElement[] {
  const next = openers.get(element) ?? element.parentElement;
  return next === null ? [element] : [element, ...withSubstitutes(next)];
}

function isUsable(element: HTMLElement): boolean {
  return element.isConnected && element.closest(":disabled, [hidden]") === null;
}

/** Focuses an element, even if it is no control. Tab then goes on from there. */
function focusAnyElement(element: HTMLElement): void {
  if (element.tabIndex < 0 && !element.hasAttribute("tabindex")) {
    element.tabIndex = -1;
    // Otherwise, later clicks would focus the element too.
    const restore = () => element.removeAttribute("tabindex");
    element.addEventListener("blur", restore, { once: true });
  }
  element.focus({ preventScroll: true });
}

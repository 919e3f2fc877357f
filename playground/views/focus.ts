/** The keyboard's focus in parts of the page that open and close. */
import { useEffect, useRef } from "preact/hooks";
import { elementOf } from "./elements.ts";

/**
 * Returns a ref for an element such as a menu. When the element appears, its
 * first control gets the focus. When it disappears, the focus returns to where
 * it was.
 */
export function useFocusInside<E extends HTMLElement>(): { current: E | null } {
  const element = useRef<E>(null);
  useEffect(() => {
    const before = document.activeElement;
    elementOf(element).querySelector<HTMLElement>("button, select")
      ?.focus({ preventScroll: true });
    return () => {
      const hasLostFocus = document.activeElement === document.body;
      if (hasLostFocus && before instanceof HTMLElement) {
        before.focus({ preventScroll: true });
      }
    };
  }, []);
  return element;
}

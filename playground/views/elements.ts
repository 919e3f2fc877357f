/** Helpers for the elements that components create. */
import { useEffect } from "preact/hooks";
import type { Size } from "./geometry.ts";

/**
 * Returns the element of a ref. Use it in effects and event handlers, which
 * only run while the element is mounted.
 *
 * @throws {Error} The element is not mounted.
 */
export function elementOf<E>({ current }: { current: E | null }): E {
  if (current === null) throw new Error("The element is not on the page");
  return current;
}

/** Returns a `class` attribute with the names whose conditions hold. */
export function classNames(
  conditions: Readonly<Record<string, boolean>>,
): string {
  return Object.keys(conditions).filter((name) => conditions[name]).join(" ");
}

/** Calls `onResize` with an element's size in whole pixels, at first and after each change. */
export function useResize(
  ref: { current: Element | null },
  onResize: (size: Size) => void,
): void {
  useEffect(() => {
    const observer = new ResizeObserver((entries) => {
      for (const { contentRect: { width, height } } of entries) {
        onResize({ width: Math.round(width), height: Math.round(height) });
      }
    });
    observer.observe(elementOf(ref));
    return () => observer.disconnect();
  }, []);
}

/** Removes a class from all descendants of an element. */
export function removeClass(parent: Element, name: string): void {
  for (const element of parent.querySelectorAll(`.${name}`)) {
    element.classList.remove(name);
  }
}

/**
 * Returns an `onSubmit` handler that calls `submit` instead of letting the
 * browser send the form.
 */
export function submitting(submit: () => void): (event: Event) => void {
  return (event) => {
    event.preventDefault();
    submit();
  };
}

/**
 * Icons for buttons. They are hidden from screen readers, because the buttons
 * have names of their own.
 */
import type { VNode } from "preact";

function icon(path: string): VNode {
  return (
    <svg viewBox="0 0 16 16" aria-hidden="true" focusable="false">
      <path d={path} />
    </svg>
  );
}

export const PLAY = icon("M4 2.5v11l9-5.5z");
export const PAUSE = icon("M3.5 2.5h3v11h-3zM9.5 2.5h3v11h-3z");
export const STEP = icon("M3 3v10l6.5-5zM11 3h2.2v10H11z");
export const BACK = icon("M13 3v10L6.5 8zM2.8 3H5v10H2.8z");
export const START = icon("M2 3h2v10H2zM14 3v10L8.8 8zM9 3v10L3.8 8z");
export const SHARE = icon(
  "M11.5 10a2.5 2.5 0 0 0-1.9.9L6.4 9a2.6 2.6 0 0 0 0-2l3.2-1.9A2.5 2.5 0 1 0 9 3.6l-3.3 2a2.5 2.5 0 1 0 0 4.8l3.3 2a2.5 2.5 0 1 0 2.5-2.4z",
);
export const THEME = icon(
  "M8 1.5a6.5 6.5 0 1 0 0 13zM8 0a8 8 0 1 1 0 16A8 8 0 0 1 8 0z",
);

/** The theme of the editor. It uses the page's colours, which are readable on light and dark backgrounds. */
import { HighlightStyle, syntaxHighlighting } from "@codemirror/language";
import type { Extension } from "@codemirror/state";
import { EditorView } from "@codemirror/view";
import { tags } from "@lezer/highlight";

const SYNTAX_COLOURS = HighlightStyle.define([
  { tag: tags.comment, color: "var(--soft)", fontStyle: "italic" },
  { tag: [tags.keyword, tags.modifier], color: "var(--accent)" },
  { tag: [tags.string, tags.regexp], color: "var(--good)" },
  { tag: [tags.number, tags.bool, tags.null], color: "var(--mark)" },
  { tag: tags.typeName, color: "var(--mark)" },
]);

const ELEMENT_STYLES = EditorView.theme({
  "&": { color: "var(--ink)", backgroundColor: "var(--sunk)" },
  "&.cm-focused": { outline: "none" },
  ".cm-scroller": { fontFamily: "var(--mono)", lineHeight: "1.5" },
  // A hanging indent for lines that wrap.
  ".cm-line": { paddingLeft: "calc(4ch + 6px)", textIndent: "-4ch" },
  ".cm-content": { caretColor: "var(--ink)", minHeight: "100%" },
  ".cm-cursor": { borderLeftColor: "var(--ink)" },
  ".cm-gutters": {
    backgroundColor: "var(--sunk)",
    color: "var(--soft)",
    border: "none",
  },
  ".cm-activeLine, .cm-activeLineGutter": { backgroundColor: "var(--tint)" },
  "&.cm-focused .cm-selectionBackground, .cm-selectionBackground": {
    backgroundColor:
      "color-mix(in srgb, var(--accent) 30%, transparent) !important",
  },
  ".cm-added": {
    backgroundColor: "color-mix(in srgb, var(--good) 18%, transparent)",
  },
  ".cm-removed": {
    backgroundColor: "color-mix(in srgb, var(--bad) 14%, transparent)",
    color: "var(--soft)",
    textDecoration: "line-through",
    whiteSpace: "pre-wrap",
    padding: "0 6px",
  },
  ".cm-diagnostic": { maxWidth: "32em" },
  ".cm-tooltip": {
    backgroundColor: "var(--panel)",
    color: "var(--ink)",
    border: "1px solid var(--edge)",
  },
  ".api-help": { maxWidth: "340px", padding: "6px 8px", fontSize: "13px" },
  ".api-help > :first-child": { display: "block", fontWeight: "650" },
  ".api-help button": {
    border: "0",
    padding: "0",
    background: "none",
    color: "var(--accent)",
    textDecoration: "underline",
  },
});

/** The editor's theme: the colours of the syntax, and the styles of its elements. */
export const THEME: Extension = [
  syntaxHighlighting(SYNTAX_COLOURS),
  ELEMENT_STYLES,
];

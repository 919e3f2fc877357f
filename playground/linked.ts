/** Explanations with links, which the worker sends to the page. */
import type { Phrase } from "../lib/testing/causes/phrases.ts";

/** A part of an explanation. It may link to a time, a message or a lesson's id. */
export type Linked = Phrase | { lesson: string };

/** The characters that end a line of source. Languages differ, and stacks count as their language does. */

/** The line breaks of Go, Rust and Ruby. */
export const LINE_FEED = /\r?\n/;

/** The line breaks of Python, Java and C, in which a lone carriage return also ends a line. */
export const ANY_NEWLINE = /\r\n?|\n/;

/** The line breaks of JavaScript, which include Unicode's separators of lines and paragraphs. */
export const JAVASCRIPT_NEWLINE = /\r\n|[\r\n\u2028\u2029]/;

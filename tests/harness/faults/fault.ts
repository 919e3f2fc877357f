/** A small change to a source file, which some test should notice. */
export interface Fault {
  /** The file's path in the checkout, such as `lib/util/plural.ts`. */
  file: string;
  /** Such as `push: a < b → a <= b`. It is unique in the file, and has no line number. */
  name: string;
  /** The line in which the replaced code begins. */
  line: number;
  /** The offsets of the replaced code. */
  start: number;
  end: number;
  replacement: string;
}

export function idOf(fault: Fault): string {
  return `${fault.file} ${fault.name}`;
}

/** Returns a file's source with the fault in it. */
export function plant(fault: Fault, source: string): string {
  const { start, end, replacement } = fault;
  return source.slice(0, start) + replacement + source.slice(end);
}

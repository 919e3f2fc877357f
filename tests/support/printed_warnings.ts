/** Collects what `console.warn` would print, until it is disposed of. */
export function printedWarnings(): string[] & Disposable {
  const { warn } = console;
  const printed: string[] = [];
  console.warn = (text) => printed.push(text);
  return Object.defineProperty(printed, Symbol.dispose, {
    value: () => console.warn = warn,
  }) as string[] & Disposable;
}

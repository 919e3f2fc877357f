/** Returns a value that JSON can't represent. */
export function cycle(): unknown[] {
  const value: unknown[] = [];
  value.push(value);
  return value;
}

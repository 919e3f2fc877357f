/** Replaces members of an object until the result is disposed of. */
export function replaced<T extends object>(
  target: T,
  members: Partial<T>,
): Disposable {
  const originals = Object.entries(members).map(([name, value]) => {
    const descriptor = Object.getOwnPropertyDescriptor(target, name);
    Object.defineProperty(target, name, {
      value,
      configurable: descriptor?.configurable ?? true,
      writable: true,
    });
    return { name, descriptor };
  });
  return {
    [Symbol.dispose]() {
      for (const { name, descriptor } of originals) {
        if (descriptor) Object.defineProperty(target, name, descriptor);
        else Reflect.deleteProperty(target, name);
      }
    },
  };
}

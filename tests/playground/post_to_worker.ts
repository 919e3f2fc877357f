/** Passes a message to the handler that a worker's module has set in this process. */
export function postToWorker(data: unknown): unknown {
  const { onmessage } = globalThis as unknown as {
    onmessage(event: { data: unknown }): unknown;
  };
  return onmessage({ data });
}

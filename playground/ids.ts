/** Whether an id names a node, such as "n0", rather than a client or a service. */
export function isNodeId(id: string): boolean {
  return /^n\d+$/.test(id);
}

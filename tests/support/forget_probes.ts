/** Lets the probes of `deno task verify faults` report again. A process that serves several tests calls this between them. */
export function forgetProbes(): void {
  (globalThis as { gyreReached?: Set<string> }).gyreReached?.clear();
}

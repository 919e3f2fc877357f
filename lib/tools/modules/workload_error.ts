/** The error of a user's workload. It leaves the tested program without a verdict. */

/** A mistake in the file that `-w` names. Its message ends with the user's stack, if there is one. */
export class WorkloadError extends Error {
  /** The seed of the run that has shown the mistake, if the user can repeat that run. */
  seed: number | undefined;
}

/** Returns the error of a method that has not ended in time. */
export function stoppedError(method: string, seconds: number): WorkloadError {
  return new WorkloadError(
    `'${method}' was stopped after ${seconds} s. Look for an endless loop in it, or make it faster`,
  );
}

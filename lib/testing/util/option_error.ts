/**
 * Thrown when an option is out of range. The option's name and the problem are kept
 * separately, so that a command can report the error with the name of its flag.
 */
export class OptionError extends RangeError {
  /** The option's name in the library. */
  readonly option: string;
  /** The rest of the message, after the name. */
  readonly problem: string;

  constructor(option: string, problem: string) {
    super(`'${option}' ${problem}`);
    this.option = option;
    this.problem = problem;
  }
}

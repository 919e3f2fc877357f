/** An option that is out of range. A command can report it under its flag's name. */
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

/** The default values of the options with the given names. */
export type Defaults<Options, Name extends keyof Options> = {
  readonly [Key in Name]-?: NonNullable<Options[Key]>;
};

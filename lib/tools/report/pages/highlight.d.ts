/** The part of highlight.js that Gyre uses. Its own declarations would add the DOM's types to all of Gyre. */
declare const hljs: {
  registerLanguage(name: string, language: unknown): void;
  registerAliases(alias: string, options: { languageName: string }): void;
  getLanguage(name: string): unknown;
  highlight(
    code: string,
    options: { language: string; ignoreIllegals: boolean },
  ): { value: string };
};
export default hljs;

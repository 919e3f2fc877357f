/** The project's directory. */
export const root: URL = new URL("../../", import.meta.url);

/** Makes a user's module loadable in this runtime, and in its worker threads. */
import { moduleUrl } from "../util/installation.ts";

/**
 * Returns a URL from which this runtime can load a module. Deno loads
 * TypeScript itself. Node.js and the compiled binary need a translated copy.
 *
 * @param onCopy Gets the function that removes such a copy.
 * @throws {Error} The file is missing, or a module has a syntax error.
 */
export async function toLoadableUrl(
  url: string,
  onCopy: (remove: () => void) => void,
): Promise<string> {
  const { Deno: deno } = globalThis as {
    Deno?: { build: { standalone: boolean } };
  };
  const loadsTypeScript = deno?.build.standalone === false;
  if (loadsTypeScript) return url;
  // The specifier is computed, or Deno would download the package that strips
  // types although it never needs it.
  const { Translation }: typeof import("./translate.ts") = await import(
    moduleUrl("tools/modules/translate")
  );
  const translation = new Translation();
  onCopy(() => translation.remove());
  return translation.translate(url);
}

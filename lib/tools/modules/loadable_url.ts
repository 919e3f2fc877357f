/** Loads a user's module in this runtime, and in its worker threads. */
import nodeModule from "node:module";
import {
  exportUrl,
  IS_PACKAGE,
  IS_SOURCE,
  moduleUrl,
} from "../util/installation.ts";

/**
 * Whether to redirect imports of `@gyre/node`. The package of the commands has its own
 * copy of the library, and the simulator must share its classes with the user's node.
 */
const REDIRECTS_IMPORTS = IS_PACKAGE && "registerHooks" in nodeModule;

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
  if (IS_SOURCE || (REDIRECTS_IMPORTS && "Deno" in globalThis)) return url;
  // The specifier is computed, or Deno would download the package that strips
  // types although it never needs it.
  const { Translation }: typeof import("./translate.ts") = await import(
    moduleUrl("tools/modules/translate")
  );
  const translation = new Translation();
  onCopy(() => translation.remove());
  return translation.translate(url);
}

/** Imports a result of {@linkcode toLoadableUrl}, and returns its exports. */
export async function importUserModule(
  url: string,
): Promise<Record<string, unknown>> {
  if (REDIRECTS_IMPORTS) {
    nodeModule.registerHooks({
      resolve: (specifier, context, next) =>
        next(exportUrl(specifier) ?? specifier, context),
    });
  }
  return await import(url);
}

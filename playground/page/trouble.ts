/** Shows unexpected errors, mostly missing features of the browser. */
import { notice } from "./model.ts";

/**
 * Shows unhandled errors in the page, which would otherwise stop without an
 * explanation.
 */
export function reportUnhandledErrors(): void {
  const show = (error: unknown) => {
    notice.value = {
      tone: "bad",
      text:
        `Something in this page failed. A newer browser may help. (${error})`,
    };
  };
  addEventListener("error", ({ error }) => {
    if (error) show(error); // an event without an error is only a warning
  });
  addEventListener("unhandledrejection", ({ reason }) => show(reason));
}

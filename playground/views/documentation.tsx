/** The help beside the editor: how to write a node, and the documentation of the API. */
import { useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { explained, findExplanation } from "../page/documentation.ts";
import { loadEditorModule } from "../page/editor_module.ts";
import { file } from "../page/files.ts";
import { baseWorkload } from "../runs.ts";
import { elementOf, removeClass } from "./elements.ts";

/**
 * Shows the documentation, scrolled to the explanation of the API name `name`.
 * With an empty name, it starts at the guide.
 */
export function Documentation({ name }: { name: string }): VNode {
  const box = useRef<HTMLDivElement>(null);
  const html = useSignal("");
  const { workload } = file.value;
  useEffect(() => {
    loadEditorModule().then(({ guideFor, reference }) => {
      // Both texts come from Gyre's own sources, so they are safe as HTML.
      const guide = guideFor(baseWorkload(workload));
      html.value = `<div class="guide">${guide}</div><div>${reference}</div>`;
    });
  }, [workload]);
  useEffect(() => {
    removeClass(elementOf(box), "found");
    const reference = elementOf(box).lastElementChild;
    if (name === "" || reference === null) return;
    const explanation = findExplanation(reference, name);
    explanation?.classList.add("found");
    explanation?.scrollIntoView({ block: "center" });
  }, [name, html.value]);
  return (
    <section class="side documentation" aria-label="Documentation">
      <header>
        <span class="soft">Documentation</span>
        <button
          type="button"
          class="button small quiet"
          onClick={() => explained.value = undefined}
        >
          Close
        </button>
      </header>
      <div
        ref={box}
        tabIndex={0}
        dangerouslySetInnerHTML={{ __html: html.value }}
      />
    </section>
  );
}

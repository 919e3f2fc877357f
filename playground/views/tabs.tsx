/** Tabs that follow the ARIA practices: the arrow keys move between them. */
import type { ComponentChildren, VNode } from "preact";

/**
 * A row of tabs, and a panel with `children`, the contents of the chosen tab.
 */
export function Tabs<T extends string>(
  { name, tabs, chosen, choose, children }: {
    /** The name of the group, for screen readers. */
    name: string;
    tabs: readonly (readonly [id: T, text: string])[];
    chosen: T;
    choose: (id: T) => void;
    children: ComponentChildren;
  },
): VNode {
  const move = (event: KeyboardEvent) => {
    const current = tabs.findIndex(([id]) => id === chosen);
    const index = {
      ArrowLeft: current - 1,
      ArrowRight: current + 1,
      Home: 0,
      End: -1,
    }[event.key];
    if (index === undefined) return;
    // `at` takes -1 for the last tab, so the keys wrap around at both ends.
    const next = tabs.at(index % tabs.length)?.[0];
    if (next === undefined) return;
    event.preventDefault();
    choose(next);
    document.getElementById(`tab-${next}`)?.focus();
  };
  return (
    <>
      <div class="tabs" role="tablist" aria-label={name} onKeyDown={move}>
        {tabs.map(([id, text]) => (
          <button
            key={id}
            id={`tab-${id}`}
            type="button"
            role="tab"
            aria-selected={id === chosen}
            aria-controls="tab-panel"
            tabIndex={id === chosen ? 0 : -1}
            onClick={({ currentTarget, detail }) => {
              choose(id);
              // After a mouse click, release the focus, so that the arrow keys
              // step the run rather than switch tabs.
              if (detail > 0) currentTarget.blur();
            }}
          >
            {text}
          </button>
        ))}
      </div>
      <div
        id="tab-panel"
        role="tabpanel"
        aria-labelledby={`tab-${chosen}`}
        tabIndex={0}
      >
        {children}
      </div>
    </>
  );
}

/** The header of the page. */
import type { VNode } from "preact";
import { SIMULATION_DEFAULTS } from "../../lib/testing/sim/options.ts";
import { plural } from "../../lib/util/plural.ts";
import { describeSource } from "../page/files.ts";
import { ownLesson } from "../page/links.ts";
import { drawer, recipe, tab } from "../page/model.ts";
import { theme, toggleTheme } from "../page/theme.ts";
import { baseWorkload } from "../runs.ts";
import { faultKinds } from "./faults.ts";
import { THEME } from "./icons.tsx";
import { chooseTab } from "./selection.ts";
import { Share } from "./share.tsx";

/**
 * Shows the title, the navigation, a summary of the run, and buttons for
 * sharing and the theme.
 */
export function Top(): VNode {
  const toggle = (name: "lessons" | "setup") =>
    drawer.value = drawer.value === name ? undefined : name;
  return (
    <header class="top">
      <h1>
        <a href="#" title="To the start page">
          <Logo />
          Gyre <span>playground</span>
        </a>
      </h1>
      <nav aria-label="Parts of the playground">
        <button
          type="button"
          class="button"
          aria-expanded={drawer.value === "lessons"}
          onClick={() => toggle("lessons")}
        >
          Lessons
        </button>
        <button
          type="button"
          class="button"
          aria-expanded={drawer.value === "setup"}
          onClick={() => toggle("setup")}
        >
          New run
        </button>
        <button
          type="button"
          class="button"
          aria-pressed={tab.value === "code"}
          onClick={toggleCode}
        >
          Code
        </button>
      </nav>
      <Running />
      <Share />
      <button
        type="button"
        class="button quiet"
        aria-label={theme.value === "dark" ? "Light colours" : "Dark colours"}
        onClick={toggleTheme}
      >
        {THEME}
      </button>
    </header>
  );
}

function toggleCode(): void {
  drawer.value = undefined;
  chooseTab(tab.value === "code" ? "nodes" : "code");
  // On a phone, the editor is below the network.
  document.querySelector(".panel")?.scrollIntoView();
}

/** The maximum number of faults that the header names. */
const MAX_FAULTS = 2;

/** Says which code is running, with how many nodes and which random faults. */
function Running(): VNode {
  const { workload, source, options, hasPlainElections } = recipe.value;
  const { nodes = SIMULATION_DEFAULTS.nodes } = options;
  const name = source === undefined ? workload : baseWorkload(workload);
  const requests = name.replace(/^lin-kv(?:-proxy)?$/, "key-value");
  // A lesson's run is named after its lesson, which says more than the workload
  // does.
  const facts = ownLesson.value === undefined ? [`${requests} requests`] : [];
  facts.push(plural(nodes, "node"));
  const faults = faultKinds(options);
  if (faults.length > MAX_FAULTS) {
    facts.push(`${faults.length} kinds of faults`);
  } else {
    facts.push(...faults);
  }
  if (hasPlainElections) facts.push("the paper’s elections");
  const codeName = source === undefined
    ? "Gyre’s own code"
    : describeSource(source);
  return (
    <p class="running" title="The node that is running">
      <span class="soft">{facts.join(", ")}:</span>{" "}
      <strong class={source === undefined ? "" : "own"}>{codeName}</strong>
    </p>
  );
}

function Logo(): VNode {
  return (
    <svg viewBox="0 0 32 32" aria-hidden="true">
      <g fill="none" stroke-width="3.5" stroke-linecap="round">
        <circle
          cx="16"
          cy="16"
          r="13"
          stroke="var(--accent)"
          stroke-dasharray="62 30"
          transform="rotate(-90 16 16)"
        />
        <circle
          cx="16"
          cy="16"
          r="7"
          stroke="var(--mark)"
          stroke-dasharray="26 30"
          transform="rotate(-90 16 16)"
        />
      </g>
    </svg>
  );
}

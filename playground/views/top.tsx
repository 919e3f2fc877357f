/** The header of the page. */
import { useSignal } from "@preact/signals";
import { plural } from "../../lib/util/plural.ts";
import { file, isOwn, runState, sourceNameOf } from "../page/files.ts";
import { ownLesson, writeAddress } from "../page/links.ts";
import {
  address,
  drawer,
  interventions,
  notice,
  recipe,
  tab,
} from "../page/model.ts";
import { hasFinger } from "../page/pointer.ts";
import { refreshPanels } from "../page/run.ts";
import { theme, toggleTheme } from "../page/theme.ts";
import { baseOf } from "../runs.ts";
import { kindsOf } from "./faults.ts";
import { SHARE, THEME } from "./icons.tsx";

export function Top() {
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
          onClick={() => {
            drawer.value = undefined;
            tab.value = tab.value === "code" ? "nodes" : "code";
            refreshPanels();
            // On a phone, it is below the network.
            document.querySelector(".panel")?.scrollIntoView();
          }}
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

/** The maximum number of faults that the header names. */
const MOST_FAULTS = 2;

/** Says whose node is running, with which random faults. */
function Running() {
  const { workload, source, options, hasPlainElections } = recipe.value;
  const { nodes = 3 } = options;
  const faults = kindsOf(options);
  const wrong = faults.length > MOST_FAULTS
    ? `, ${faults.length} kinds of faults`
    : faults.map((name) => `, ${name}`).join("");
  const name = source === undefined ? workload : baseOf(workload);
  const requests = name.replace(/^lin-kv(?:-proxy)?$/, "key-value");
  const whose = source === undefined ? "Gyre’s own code" : sourceNameOf(source);
  return (
    <p class="running" title="The node that is running">
      <span class="soft">
        {ownLesson.value === undefined && `${requests} requests, `}
        {plural(nodes, "node")}
        {wrong}
        {hasPlainElections && ", the paper’s elections"}:
      </span>{" "}
      <strong class={source === undefined ? "" : "own"}>{whose}</strong>
    </p>
  );
}

function Logo() {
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

/** Whether the page comes from this computer. */
const IS_LOCAL = /^(localhost|127\.)/.test(location.hostname);

/** Returns what the user may expect in the link, although it has not run. */
function missingInLink(): string | undefined {
  if (runState.value === "changed") return "your last changes";
  const isOther = runState.value === "not running" && isOwn.value &&
    tab.value === "code";
  return isOther ? `“${file.value.name}”, which isn’t running` : undefined;
}

/** Copies the link to the run and its current time, or shows it if copying is impossible. */
function Share() {
  const said = useSignal("");
  const shown = useSignal(false);
  const copy = async () => {
    try {
      await writeAddress(interventions.value);
      await navigator.clipboard.writeText(address.value);
      said.value = "Link copied";
      setTimeout(() => said.value = "", 5000);
      const missing = missingInLink();
      if (missing !== undefined) {
        notice.value = {
          tone: "plain",
          text: `The link lacks ${missing}.`,
          details: ["Run the code to share it as it is now."],
        };
      } else if (hasFinger()) { // a phone has no room beside the icon
        notice.value ??= { tone: "plain", text: "Link copied." };
      }
    } catch {
      shown.value = true;
    }
  };
  return (
    <>
      <button
        type="button"
        class="button"
        aria-label={said.value || "Share"}
        title={IS_LOCAL
          ? "Copy the link to this moment. It opens on this computer only"
          : "Copy the link to this moment"}
        onClick={copy}
      >
        {said.value ? "✓" : SHARE}
        <span>{said.value || "Share"}</span>
      </button>
      {shown.value && (
        <label>
          <span class="hidden">Link to this run</span>
          <input
            readOnly
            value={address}
            onFocus={(event) => event.currentTarget.select()}
          />
        </label>
      )}
    </>
  );
}

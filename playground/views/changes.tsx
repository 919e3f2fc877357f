/** The list of the user's changes to the run, which can be edited. */
import { useSignal } from "@preact/signals";
import type {
  ClockIntervention,
  Intervention,
  InterventionOutcome,
  Operation,
} from "../../lib/testing/sim/mod.ts";
import {
  busy,
  earlier,
  interventions,
  isReplaced,
  ms,
  panels,
  recipe,
  withoutChange,
  words,
} from "../page/model.ts";
import { changeInterventions, undo } from "../page/intervene.ts";
import { seek, wholeHash } from "../page/run.ts";
import { activeUntil } from "../runs.ts";
import { EditChange } from "./edit_change.tsx";
import { unbroken } from "./unbroken.ts";

export function Changes() {
  const list = interventions.value;
  const outcomes = panels.value?.interventions ?? [];
  const asked = panels.value?.asked ?? [];
  if (list.length === 0 && earlier.value.length === 0) return null;
  const endMs = activeUntil(recipe.value.options);
  const nowMs = words.value?.nowMs ?? 0;
  const isOver = nowMs > endMs;
  return (
    <section class="stack" aria-labelledby="changes-title">
      <header class="row">
        <h3 id="changes-title">Changes</h3>
        <button
          type="button"
          class="button small quiet end"
          disabled={busy}
          onClick={undo}
        >
          {list.length > 0 ? "Undo the last" : "Bring them back"}
        </button>
        {list.length > 0 && (
          <button
            type="button"
            class="button small quiet"
            disabled={busy}
            onClick={() => changeInterventions([])}
          >
            Undo all
          </button>
        )}
      </header>
      <ol class="list" aria-label="Changes">
        {list.map((one, i) => (
          <Line
            key={`${i} ${JSON.stringify(one)}`}
            one={one}
            number={i}
            outcome={outcomes[i]}
            message={panels.value?.changed[i]}
            answer={asked.find(({ number }) => number === i)?.text}
          />
        ))}
      </ol>
      {isOver && (
        <p class="soft">
          At{" "}
          {ms(endMs)}, the time for faults was over: all nodes were started and
          connected again.
        </p>
      )}
    </section>
  );
}

/** Goes to the moment of an intervention. */
export function goTo({ atMs, step = 0 }: Intervention): Promise<void> {
  return seek(atMs === undefined ? { step } : { atMs });
}

/** Formats the moment of an intervention. */
export function timeOf({ atMs, step = 0 }: Intervention): string {
  return atMs === undefined ? `step ${step}` : ms(atMs);
}

/** Describes an intervention, and the message that it changes. */
export function textOf(one: Intervention, message: string | undefined): string {
  switch (one.kind) {
    case "drop":
    case "deliver":
    case "delay":
    case "duplicate": {
      const by = one.kind === "delay" ? ` by ${one.ms ?? 0} ms` : "";
      return `${one.kind} ${message ?? `message ${one.message}`}${by}`;
    }
    case "cut":
    case "mend":
      return `${one.kind} ${one.src} ${one.oneWay ? "→" : "–"} ${one.dest}`;
    case "partition":
      return partitionText(one.groups);
    case "slow":
      return one.messageMs === 0
        ? `${one.node} at full speed`
        : `slow ${one.node}: ${one.messageMs} ms per message`;
    case "clock":
      return clocksText(one);
    case "send":
      return `${one.src} sends ${one.dest} ${JSON.stringify(one.body)}`;
    case "ask":
      return `${one.client} asks ${one.node}: ${operationText(one.operation)}`;
    default:
      return `${one.kind} ${one.node}`;
  }
}

/** Describes a partition. Nodes in no group form another one. */
function partitionText(groups: readonly (readonly string[])[]): string {
  const others = (words.value?.nodes ?? []).map(({ id }) => id)
    .filter((id) => !groups.flat().includes(id));
  const all = others.length === 0 ? groups : [...groups, others];
  return all.length === 1
    ? "connect all nodes"
    : `partition: ${all.map((group) => group.join(",\u00a0")).join(" | ")}`;
}

/** Describes a request of a client. */
function operationText({ f, key, value }: Operation): string {
  const parts = [
    key === undefined ? "" : `key ${JSON.stringify(key)}`,
    value === undefined ? "" : JSON.stringify(value),
  ].filter((text) => text !== "");
  return `${f} ${parts.join(", ")}`.trim();
}

/** Describes a change of a node's clocks. */
function clocksText(
  { node, rate = 1, wallOffsetMs = 0 }: ClockIntervention,
): string {
  const seconds = Math.abs(wallOffsetMs) / 1000;
  const said = [
    rate === 1 ? "" : `clock rate of ${node}: × ${rate}`,
    wallOffsetMs === 0
      ? ""
      : `wall clock of ${node}: ${seconds} s ${
        wallOffsetMs > 0 ? "ahead" : "behind"
      }`,
  ].filter((text) => text !== "");
  return said.join(", ") || `clocks of ${node}: right`;
}

function Line(
  { one, number, outcome, message, answer }: {
    one: Intervention;
    number: number;
    outcome: InterventionOutcome | undefined;
    /** The message that it changes. */
    message: string | undefined;
    /** The outcome of a request. */
    answer: string | undefined;
  },
) {
  const isEdited = useSignal(false);
  const text = textOf(one, message);
  return (
    <li
      hidden={isReplaced(one, interventions.value[number + 1])}
      class={outcome?.outcome === "without effect"
        ? "none"
        : outcome?.outcome === "done"
        ? "done"
        : ""}
    >
      {!isEdited.value
        ? (
          <>
            <span>
              <button
                type="button"
                class="do"
                title="Go to this moment"
                onClick={() => goTo(one)}
              >
                {timeOf(one)}
              </button>{" "}
              {unbroken(text)}
              {outcome?.outcome === "to come" && (
                <span class="soft">, not yet</span>
              )}
              {answer && <span class="soft">, {answer}</span>}
              {outcome?.why && (
                <span class="error">, without effect: {outcome.why}</span>
              )}
            </span>
            <span class="row">
              <button
                type="button"
                class="button small quiet"
                aria-label={`Edit: ${text}`}
                onClick={() => isEdited.value = true}
              >
                Edit
              </button>
              <button
                type="button"
                class="button small quiet"
                aria-label={`Remove: ${text}`}
                disabled={busy}
                onClick={() =>
                  changeInterventions(
                    withoutChange(interventions.value, number),
                  )}
              >
                Remove
              </button>
            </span>
          </>
        )
        : (
          <EditChange
            number={number}
            close={() => isEdited.value = false}
          />
        )}
    </li>
  );
}

/** The hash of the whole run, which the command line prints as well. */
export function Hash() {
  const hash = useSignal<string | undefined>(undefined);
  const of = useSignal("");
  const now = JSON.stringify([recipe.value, interventions.value]);
  return (
    <div class="row">
      <button
        type="button"
        class="button small"
        onClick={async () => {
          hash.value = "…";
          const found = await wholeHash();
          of.value = now;
          hash.value = found;
        }}
      >
        Trace hash
      </button>
      {hash.value !== undefined && (of.value === now || hash.value === "…") && (
        <code data-testid="hash">{hash}</code>
      )}
      <span class="soft">
        {recipe.value.source === undefined
          ? (
            <>
              <code>deno task sim --replay LINK</code> prints the same hash.
            </>
          )
          : "The command line doesn’t run code from links."}
      </span>
    </div>
  );
}

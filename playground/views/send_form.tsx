/** A form that sends a client's request to a node. */
import { signal, useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { errorMessage } from "../../lib/util/describe_error.ts";
import type { Frame } from "../frame.ts";
import { newClient } from "../lessons/lesson.ts";
import { intervene } from "../page/intervene.ts";
import {
  frame,
  interventions,
  panels,
  recipe,
  textFrame,
} from "../page/model.ts";
import { Play } from "./do.tsx";
import { submitting } from "./elements.ts";
import {
  type Field,
  newValue,
  type RequestForm,
  requestsOf,
} from "./requests.ts";
import { things } from "./stage.ts";
import { homeOf, onlyClient, type Things } from "./things.ts";

/** The name of the choice for a request that the user types as JSON. */
const FREE_FORM = "JSON";

/** The kind of request that the user chose last, for all nodes. */
const lastChoice = signal<string | undefined>(undefined);

export function SendForm({ node }: { node: string }): VNode {
  const forms = requestsOf(recipe.value.workload);
  const choices = [...forms.map(({ f }) => f), FREE_FORM];
  // A write comes before a read, which would find nothing yet.
  const choice =
    [lastChoice.value, "write"].find((name) =>
      name && choices.includes(name)
    ) ?? choices[0];
  const form = forms.find(({ f }) => f === choice);
  /** The chosen client. Empty for any that is free. */
  const client = useSignal("");
  /** The values that the user has entered, by field. */
  const entered = useSignal<Readonly<Record<string, string>>>({});
  const json = useSignal('{ "type": "echo", "echo": "hello" }');
  const problem = useSignal("");
  const { operations = 100 } = recipe.value.options;
  const unusedValue = newValue(operations, interventions.value);
  const valueOf = ({ name, value }: Field) =>
    entered.value[name] ?? value ?? unusedValue;

  const sendOperation = (src: string, { fields, operation }: RequestForm) => {
    const values = Object.fromEntries(
      fields.map((field) => [field.name, valueOf(field)]),
    );
    entered.value = withoutUniqueValues(entered.value, fields);
    intervene({ kind: "ask", client: src, node, operation: operation(values) });
  };
  const sendJson = (src: string) => {
    try {
      intervene({
        kind: "send",
        src,
        dest: node,
        body: JSON.parse(json.value),
      });
    } catch (error) {
      problem.value = `This is no JSON: ${errorMessage(error)}`;
    }
  };
  const send = () => {
    if (frame.value === undefined) return;
    problem.value = "";
    const src = client.value || freeClient(node, frame.value, things.value);
    if (form === undefined) sendJson(src);
    else sendOperation(src, form);
  };
  return (
    <form onSubmit={submitting(send)}>
      <fieldset class="stack">
        <legend>Send {node} a request</legend>
        <div class="row end">
          <label class="stacked">
            From
            <select
              value={client}
              onChange={(event) => client.value = event.currentTarget.value}
            >
              <option value="">a free client</option>
              {textFrame.value?.clients.map((id) => (
                <option key={id}>{id}</option>
              ))}
            </select>
          </label>
          <label class="stacked">
            Request
            <select
              value={choice}
              onChange={(event) => lastChoice.value = event.currentTarget.value}
            >
              {choices.map((name) => <option key={name}>{name}</option>)}
            </select>
          </label>
          {form?.fields.map((field) => (
            <label key={field.name} class="stacked">
              {field.name}
              <FieldInput
                kind={field.kind}
                value={valueOf(field)}
                change={(value) =>
                  entered.value = { ...entered.value, [field.name]: value }}
              />
            </label>
          ))}
          <button type="submit" class="button small">Send</button>
        </div>
        {form === undefined && (
          <label class="stacked">
            Body
            <textarea
              rows={2}
              value={json}
              onInput={(event) => json.value = event.currentTarget.value}
            />
          </label>
        )}
        {problem.value && <p class="error" role="alert">{problem}</p>}
        <LastRequest node={node} />
      </fieldset>
    </form>
  );
}

/** Forgets the values of fields that need a new one for each operation, even if the user typed them. */
function withoutUniqueValues(
  entered: Readonly<Record<string, string>>,
  fields: readonly Field[],
): Record<string, string> {
  const kept = { ...entered };
  for (const { name, value } of fields) {
    if (value === undefined) delete kept[name];
  }
  return kept;
}

function FieldInput({ kind, value, change }: {
  kind: Field["kind"];
  value: string;
  change: (value: string) => void;
}): VNode {
  if (kind === "node") {
    const nodes = textFrame.value?.nodes.map(({ id }) => id) ?? [];
    return (
      <select
        value={value}
        onChange={(event) => change(event.currentTarget.value)}
      >
        {[...nodes, "nobody"].map((id) => <option key={id}>{id}</option>)}
      </select>
    );
  }
  return (
    <input
      type="text"
      inputMode={kind === "number" ? "decimal" : "text"}
      size={8}
      required
      value={value}
      onInput={(event) => change(event.currentTarget.value)}
    />
  );
}

/** Says what has become of the user's last request to a node. */
function LastRequest({ node }: { node: string }): VNode | null {
  const asked = panels.value?.asked.findLast((request) =>
    request.node === node
  );
  if (asked === undefined) return null;
  return (
    <p role="status">
      {asked.client} asked {node}: {asked.f}, {asked.text}{" "}
      {asked.outcome === "waits" && <Play />}
    </p>
  );
}

/** Returns a client that waits for no reply, so that it sends a request at once: one beside the node, or a new one. */
function freeClient(
  node: string,
  { clients, waitingClients }: Frame,
  { nodes, homes = {} }: Things,
): string {
  const only = onlyClient({ clients, homes });
  const free = clients
    .filter((id) => id === only || homeOf(id, nodes, homes) === node)
    .find((id) => waitingClients.every((waiting) => waiting.id !== id));
  return free ?? newClient({ clients });
}

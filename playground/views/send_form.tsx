/** A form that sends a client's request to a node. */
import { type Signal, signal, useSignal } from "@preact/signals";
import type { VNode } from "preact";
import { SIMULATION_DEFAULTS } from "../../lib/testing/sim/options.ts";
import { errorMessage } from "../../lib/util/describe_error.ts";
import { parseJson } from "../../lib/util/json.ts";
import type { Frame } from "../frame.ts";
import { newClientId } from "../lessons/lesson.ts";
import { intervene } from "../page/intervene.ts";
import {
  frame,
  interventions,
  panels,
  recipe,
  textFrame,
} from "../page/model.ts";
import { Play } from "./inline_buttons.tsx";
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

/** Keeps the form from sending `NaN` for a text such as "x" or "1,5". */
const NUMBER_PATTERN = String.raw`\s*-?\d*\.?\d+\s*`;

/** The kind of request that the user chose last, for all nodes. */
const lastChoice = signal<string | undefined>(undefined);

/**
 * Lets the user send `node` one of the workload's requests, or any JSON body.
 */
export function SendForm({ node }: { node: string }): VNode {
  const forms = requestsOf(recipe.value.workload);
  const form = chooseForm(forms);
  /** The id of the chosen client, or "" for any free client. */
  const client = useSignal("");
  const values = useFieldValues();
  const json = useSignal('{ "type": "echo", "echo": "hello" }');
  const problem = useSignal("");
  const send = () => {
    if (frame.value === undefined) return;
    problem.value = "";
    const src = client.value || findFreeClient(node, frame.value, things.value);
    if (form === undefined) {
      problem.value = sendJson(src, node, json.value) ?? "";
    } else {
      const operation = form.operation(values.take(form.fields));
      intervene({ kind: "ask", client: src, node, operation });
    }
  };
  return (
    <form onSubmit={submitting(send)}>
      <fieldset class="stack">
        <legend>Send {node} a request</legend>
        <div class="row end">
          <ClientChoice client={client} />
          <RequestChoice forms={forms} chosen={form} />
          {form?.fields.map((field) => (
            <label key={field.name} class="stacked">
              {field.name}
              <FieldInput
                kind={field.kind}
                value={values.get(field)}
                change={(value) => values.set(field, value)}
              />
            </label>
          ))}
          <button type="submit" class="button small">Send</button>
        </div>
        {form === undefined && <BodyInput json={json} />}
        {problem.value && <p class="error" role="alert">{problem}</p>}
        <LastRequest node={node} />
      </fieldset>
    </form>
  );
}

/**
 * Returns the form that the user chose last, or `undefined` for free-form JSON.
 * The default is "write", because a read would find nothing yet.
 */
function chooseForm(forms: readonly RequestForm[]): RequestForm | undefined {
  if (lastChoice.value === FREE_FORM) return undefined;
  const named = (name: string | undefined) => forms.find(({ f }) => f === name);
  return named(lastChoice.value) ?? named("write") ?? forms[0];
}

/**
 * Sends a body that the user has typed. If it is not valid JSON, returns an
 * error message instead.
 */
function sendJson(src: string, dest: string, json: string): string | undefined {
  let body;
  try {
    body = parseJson(json);
  } catch (error) {
    return `This is not JSON: ${errorMessage(error)}`;
  }
  intervene({ kind: "send", src, dest, body });
  return undefined;
}

interface FieldValues {
  get(field: Field): string;
  set(field: Field, value: string): void;
  /**
   * Returns the values for one operation, and resets the fields that need a
   * fresh value each time.
   */
  take(fields: readonly Field[]): Record<string, string>;
}

/**
 * Keeps the values that the user has typed. Fields with the same name share a
 * value.
 */
function useFieldValues(): FieldValues {
  const typed = useSignal<Readonly<Record<string, string>>>({});
  const { operations = SIMULATION_DEFAULTS.operations } = recipe.value.options;
  // A field without a default gets a value that no request has used yet.
  const freshValue = newValue(operations, interventions.value);
  const get = ({ name, value: defaultValue }: Field) =>
    typed.value[name] ?? defaultValue ?? freshValue;
  return {
    get,
    set: ({ name }, value) => typed.value = { ...typed.value, [name]: value },
    take(fields) {
      const values = fields.map((field) => [field.name, get(field)]);
      const kept = { ...typed.value };
      for (const { name, value: defaultValue } of fields) {
        if (defaultValue === undefined) delete kept[name];
      }
      typed.value = kept;
      return Object.fromEntries(values);
    },
  };
}

function BodyInput({ json }: { json: Signal<string> }): VNode {
  return (
    <label class="stacked">
      Body
      <textarea
        rows={2}
        value={json}
        onInput={(event) => json.value = event.currentTarget.value}
      />
    </label>
  );
}

function ClientChoice({ client }: { client: Signal<string> }): VNode {
  return (
    <label class="stacked">
      From
      <select
        value={client}
        onChange={(event) => client.value = event.currentTarget.value}
      >
        <option value="">a free client</option>
        {textFrame.value?.clients.map((id) => <option key={id}>{id}</option>)}
      </select>
    </label>
  );
}

function RequestChoice(
  { forms, chosen }: {
    forms: readonly RequestForm[];
    chosen: RequestForm | undefined;
  },
): VNode {
  const names = [...forms.map(({ f }) => f), FREE_FORM];
  return (
    <label class="stacked">
      Request
      <select
        value={chosen?.f ?? FREE_FORM}
        onChange={(event) => lastChoice.value = event.currentTarget.value}
      >
        {names.map((name) => <option key={name}>{name}</option>)}
      </select>
    </label>
  );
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
      pattern={kind === "number" ? NUMBER_PATTERN : undefined}
      size={8}
      required
      value={value}
      onInput={(event) => change(event.currentTarget.value)}
    />
  );
}

/** Shows the outcome of the user's last request to a node. */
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

/**
 * Returns a client that can send a request at once, because it is not waiting
 * for a reply. That is the workload's only client or a client beside the node,
 * or else a new one.
 */
function findFreeClient(
  node: string,
  { clients, waitingClients }: Frame,
  { nodes, homes = {} }: Things,
): string {
  const only = onlyClient({ clients, homes });
  const waitingIds = new Set(waitingClients.map(({ id }) => id));
  const free = clients
    .filter((id) => id === only || homeOf(id, nodes, homes) === node)
    .find((id) => !waitingIds.has(id));
  return free ?? newClientId({ clients });
}

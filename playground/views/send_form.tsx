/** A form that sends a client's request to a node. */
import { signal, useSignal } from "@preact/signals";
import type { Frame } from "../frame.ts";
import { newClient } from "../lessons/lesson.ts";
import {
  frame,
  interventions,
  panels,
  playing,
  recipe,
  words,
} from "../page/model.ts";
import { intervene } from "../page/intervene.ts";
import { togglePlay } from "../page/run.ts";
import { Do } from "./do.tsx";
import { homeOf } from "./layout.ts";
import { type Field, newValue, requestsOf } from "./requests.ts";
import { things } from "./stage.ts";

/** The kind of request that the user chose last, for all nodes. */
const latest = signal<string | undefined>(undefined);

export function SendForm({ node }: { node: string }) {
  const at = words.value!;
  const forms = requestsOf(recipe.value.workload);
  const names = [...forms.map(({ f }) => f), "JSON"];
  const chosen = names.find((name) => name === latest.value) ??
    names.find((name) => name === "write") ?? names[0]; // a read would find nothing yet
  const asked = panels.value?.asked.findLast((one) => one.node === node);
  const client = useSignal("");
  const values = useSignal<Readonly<Record<string, string>>>({});
  const json = useSignal('{ "type": "echo", "echo": "hello" }');
  const wrong = useSignal("");
  const form = forms.find(({ f }) => f === chosen);
  const { operations = 100 } = recipe.value.options;
  const unused = newValue(operations, interventions.value);
  const shown = ({ name, value }: Field) =>
    values.value[name] ?? value ?? unused;
  const send = () => {
    wrong.value = "";
    const src = client.value || freeClient(node, frame.value!);
    if (form !== undefined) {
      const filled = Object.fromEntries(
        form.fields.map((field) => [field.name, shown(field)]),
      );
      // The next operation gets a new value, even if the user typed one for this one.
      const isKept = (name: string) =>
        form.fields.every((field) =>
          field.name !== name || field.value !== undefined
        );
      values.value = Object.fromEntries(
        Object.entries(values.value).filter(([name]) => isKept(name)),
      );
      return intervene({
        kind: "ask",
        client: src,
        node,
        operation: form.operation(filled),
      });
    }
    let body;
    try {
      body = JSON.parse(json.value);
    } catch (error) {
      wrong.value = `This is no JSON: ${(error as Error).message}`;
      return;
    }
    return intervene({ kind: "send", src, dest: node, body });
  };
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        send();
      }}
    >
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
              {at.clients.map((id) => <option key={id}>{id}</option>)}
            </select>
          </label>
          <label class="stacked">
            Request
            <select
              value={chosen}
              onChange={(event) => latest.value = event.currentTarget.value}
            >
              {names.map((name) => <option key={name}>{name}</option>)}
            </select>
          </label>
          {form?.fields.map((field) => (
            <label key={field.name} class="stacked">
              {field.name}
              {field.kind === "node"
                ? (
                  <select
                    value={shown(field)}
                    onChange={(event) =>
                      values.value = {
                        ...values.value,
                        [field.name]: event.currentTarget.value,
                      }}
                  >
                    {[...at.nodes.map(({ id }) => id), "nobody"].map((id) => (
                      <option key={id}>{id}</option>
                    ))}
                  </select>
                )
                : (
                  <input
                    type="text"
                    inputMode={field.kind === "number" ? "decimal" : "text"}
                    size={8}
                    required
                    value={shown(field)}
                    onInput={(event) =>
                      values.value = {
                        ...values.value,
                        [field.name]: event.currentTarget.value,
                      }}
                  />
                )}
            </label>
          ))}
          <button type="submit" class="button small">
            Send
          </button>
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
        {wrong.value && <p class="error" role="alert">{wrong}</p>}
        {asked && (
          <p role="status">
            {asked.client} asked {node}: {asked.f}, {asked.text}{" "}
            {asked.outcome === "waits" && !playing.value && (
              <Do act={togglePlay}>Play</Do>
            )}
          </p>
        )}
      </fieldset>
    </form>
  );
}

/** Returns a client that waits for no reply, so that it sends a request at once: one beside the node, or a new one. */
function freeClient(
  node: string,
  { nodes, clients, waitingClients }: Frame,
): string {
  const { homes = {} } = things.value;
  const ids = nodes.map(({ id }) => id);
  const isOnly = clients.filter((id) => !(id in homes)).length === 1;
  const free = clients.find((id) =>
    waitingClients.every((one) => one.id !== id) &&
    (homeOf(id, ids, homes) === node || isOnly && !(id in homes))
  );
  return free ?? newClient({ clients });
}

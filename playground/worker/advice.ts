/** Advice for learners on the explainer's causes: Gyre's API, and the lessons. */
import { fixText } from "../../lib/tools/diagnosis/words/fix_words.ts";
import type { Cause } from "../../lib/testing/sim/mod.ts";
import type { Linked } from "../linked.ts";

/** Returns the advice on a cause; it may be empty. */
export function adviceOn(cause: Cause): Linked[] {
  const { node, remedy, messages: [first], operations: [entry] = [] } = cause;
  switch (cause.kind) {
    case "value-lost":
      if (remedy?.kind !== "repeat") return remedy ? [fixText(remedy)] : [];
      return [
        first!.body.msg_id === undefined
          ? "node.send never tells you that. Use node.rpc instead, and repeat it until it gets an answer"
          : `Keep sending it until ${node} answers, however long that takes`,
        ", but don't let the client wait for that",
      ];
    case "value-forgotten":
      return [
        "The others must send it again. No client repeats earlier requests such as topology",
      ];
    case "value-not-sent":
      if (entry!.code !== undefined) {
        return [
          "The handler stopped at this error, so its later lines didn't run. Catch the error, and try again",
        ];
      }
      return cause.crash
        ? ["No client repeats earlier requests such as topology"]
        : [];
    case "overwrite":
      if (cause.seen === undefined && cause.crash) {
        return ["Read the key after a restart"];
      }
      return remedy?.kind === "use-cas" ? ["See ", { lesson: 7 }] : [];
    case "stale-read":
      if (!remedy) return [];
      return remedy.kind === "sync"
        ? [
          "A read from seq-kv may return an old value, as in ",
          { lesson: 9 },
          ". With the option { sync: true }, it is fresh",
        ]
        : ["lin-kv always returns the latest value"];
    case "ignored-conflict":
      return ["kv.update tries again until it succeeds"];
    case "null-stored":
      return [
        first!.body[first!.body.type === "cas" ? "to" : "value"] === null
          ? "NaN becomes null. Is the name of a field wrong?"
          : "Does the function of kv.update return the new value?",
      ];
    case "no-messages":
      if (!remedy) return [];
      return [
        "Keep one count per node, and send all counts again and again, like the gossip in ",
        { lesson: 8 },
      ];
    case "conflict":
      if (entry!.status !== "ok") return [];
      if (entry!.f === "cas") {
        return [
          "A node must refuse such a cas: with error 22, or with error 20 if the key doesn’t exist",
        ];
      }
      return cause.operations!.length === 1
        ? [`${node} must answer with error 20 if the key doesn't exist`]
        : [];
    default:
      return [];
  }
}

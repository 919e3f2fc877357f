import { assertEquals, assertThrows } from "@std/assert";
import {
  ErrorCode,
  isDefinite,
  isRpcError,
  RpcError,
} from "../../lib/util/errors.ts";
import { OptionError } from "../../lib/testing/util/option_error.ts";

Deno.test("errors: of Maelstrom's codes, only a timeout and a crash are indefinite", () => {
  assertEquals(Object.values(ErrorCode).filter((code) => !isDefinite(code)), [
    0,
    13,
  ]);
});

Deno.test("errors: the details leave out the fields of every error reply", () => {
  const details = {
    type: 1,
    code: 1,
    text: 1,
    msg_id: 1,
    in_reply_to: 1,
    own: 1,
  };
  assertEquals(new RpcError(0, "", { details }).details, { own: 1 });
});

Deno.test("isRpcError: it refuses imitations, damaged errors and revoked proxies", () => {
  const changed = (fields: object) =>
    Object.assign(new RpcError(0, ""), fields);
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  assertEquals(isRpcError(changed({})), true);
  assertEquals(isRpcError({ code: 0, message: "", details: {} }), false);
  assertEquals(isRpcError(proxy), false);
  assertEquals(isRpcError(changed({ details: null })), false);
  for (const fields of [{ code: "0" }, { message: 1 }, { details: 1 }]) {
    assertEquals(isRpcError(changed(fields)), false);
  }
});

Deno.test("OptionError: it keeps the option and the problem apart", () => {
  const { message, option, problem } = new OptionError("rate", "is 0");
  assertEquals([message, option, problem], ["'rate' is 0", "rate", "is 0"]);
});

Deno.test("errors: a wrong code shows the right form of the call", () => {
  assertThrows(
    () => new RpcError(0.5, ""),
    TypeError,
    "'code' must be an integer, got 0.5: use new RpcError(code, text?, options?)",
  );
});

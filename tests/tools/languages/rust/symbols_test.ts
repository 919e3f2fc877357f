import { assertEquals } from "@std/assert";
import { hasOwnLocks } from "../../../../lib/tools/languages/rust/rust.ts";

/** Symbols of both schemes, and whether their locks belong to a library. */
const SYMBOLS: Record<string, boolean> = {
  "_ZN3std2io5stdio6_print17h0123456789abcdefE": true,
  "_ZN5tokio7runtime9scheduler12multi_thread6worker3run17h0123456789abcdefE":
    true,
  "_ZN5tokio7runtime4task4core17Core$LT$T$C$S$GT$4poll17h0123456789abcdefE":
    false,
  "_ZN57_$LT$std..io..stdio..Stdout$u20$as$u20$std..io..Write$GT$5flush17h0123456789abcdefE":
    true,
  "_ZN54_$LT$std..sync..Mutex$LT$T$GT$$u20$as$u20$app..Ext$GT$3add17h0123456789abcdefE":
    false,
  "_ZN3app4sync14sync_and_reply17h0123456789abcdefE": false,
  "_ZN10tokio_node5stdio4main17h0123456789abcdefE": false,
  "_RNvNtNtCsabc_3std2io5stdio6__print": true,
  "_RNvMs0_NtNtCsabc_5tokio4sync6notifyNtB5_6Notify10notify_one": true,
  "_RNvMs0_NtNtNtCsabc_5tokio7runtime4task4coreINtB5_4CoreE4poll": false,
  "_RINvCsabc_3app6handleNtNtNtCsdef_3std2io5stdio6StdoutEB2_": false,
};

Deno.test("the crate of a Rust symbol decides whether its locks are the user's", () => {
  const found = Object.keys(SYMBOLS).map((one) => [one, hasOwnLocks(one)]);
  assertEquals(Object.fromEntries(found), SYMBOLS);
});

/** The workloads that `@gyre/node/sim` exports. */
export { broadcastWorkload } from "../maelstrom/workloads/broadcast.ts";
export { callbacksWorkload } from "../maelstrom/workloads/callbacks.ts";
export { echoWorkload } from "../maelstrom/workloads/echo.ts";
export { gCounterWorkload } from "../maelstrom/workloads/g_counter.ts";
export { gSetWorkload } from "../maelstrom/workloads/g_set.ts";
export { kafkaWorkload } from "../maelstrom/workloads/kafka.ts";
export { linKvWorkload } from "../maelstrom/workloads/lin_kv.ts";
export { pnCounterWorkload } from "../maelstrom/workloads/pn_counter.ts";
export { txnListAppendWorkload } from "../maelstrom/workloads/txn_list_append.ts";
export { txnRwRegisterWorkload } from "../maelstrom/workloads/txn_rw_register.ts";
export { uniqueIdsWorkload } from "../maelstrom/workloads/unique_ids.ts";

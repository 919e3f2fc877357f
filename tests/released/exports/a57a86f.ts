/** The exports that commit a57a86f added to those of fc372aa. */
export {
  type GossipPeers,
  type HandlerOptions,
  type RpcCaller,
  type StateMachine,
} from "@gyre/node";
export { journalsIn } from "@gyre/node/journal";
export {
  type ClusterOptions,
  connect,
  type Membership,
  serve,
} from "@gyre/node/nats";
export {
  CONSISTENCY_MODELS,
  type ConsistencyModel,
  type EchoOptions,
  type LwwKvOptions,
  type RegistersOptions,
  type ReplySchema,
  type ReplySchemas,
  type Schema,
  type WorkloadClient,
} from "@gyre/node/sim";

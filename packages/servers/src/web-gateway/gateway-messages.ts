/** The messages between a node and the gateway beside it. */
import type { BrokerAddress } from "./known-brokers.ts";
import type { GatewayStats } from "./web-gateway.ts";

export interface MessageToGateway {
  readonly kind: "brokers";
  readonly addresses: ReadonlyMap<number, BrokerAddress>;
}

export type MessageFromGateway =
  /** Requests the running brokers. */
  { readonly kind: "brokers" } | { readonly kind: "gateway stats"; readonly stats: GatewayStats };

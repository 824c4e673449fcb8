/** The messages between a node and the gateway beside it. */
import type { Place } from "./known-brokers.ts";
import type { GatewayFigures } from "./web-gateway.ts";

export interface ToGateway {
  readonly kind: "brokers";
  readonly places: ReadonlyMap<number, Place>;
}

export type FromGateway =
  /** Requests the running brokers. */
  { readonly kind: "brokers" } | { readonly kind: "gateway figures"; readonly figures: GatewayFigures };

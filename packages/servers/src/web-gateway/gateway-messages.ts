/** The messages between a node and the gateway beside it. */
import type { Voucher } from "@samsa/client/connections";
import type { Place } from "./known-brokers.ts";
import type { GatewayFigures } from "./web-gateway.ts";

export type ToGateway =
  | {
      readonly kind: "gateway setup";
      /** Pages connect with `wss://`. The node then sends its certificate. */
      readonly isHttps: boolean;
      /** The brokers' listener uses TLS. The node then sends its certificate. */
      readonly isEncrypted: boolean;
      readonly wantsLogin: boolean;
      readonly voucher: Voucher | undefined;
    }
  | { readonly kind: "brokers"; readonly places: ReadonlyMap<number, Place> };

export type FromGateway =
  /** Asks for the running brokers. */
  { readonly kind: "brokers" } | { readonly kind: "gateway figures"; readonly figures: GatewayFigures };

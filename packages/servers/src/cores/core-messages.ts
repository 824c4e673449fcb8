/**
 * What a node's process and the process of one of its further brokers send each other. Settings contain passwords, so
 * they are not passed as arguments, which every user of the machine can read.
 */
import type { CoreAddresses } from "@samsa/broker";
import type { SiblingServerUrls } from "../definition/messages.ts";
import type { PeerMessage } from "../process/peer-requests.ts";
import type { BrokerView } from "./broker-view.ts";

/** Set in the environment of a further broker. */
export const furtherBrokerVariable = "SAMSA_FURTHER_BROKER";

export interface FurtherBrokerSetup {
  readonly settings: ReadonlyMap<string, string>;
  readonly clusterId: string;
  /** The number of the node's brokers. */
  readonly coreCount: number;
  readonly coresWithoutBroker: number;
  /** The listeners on 127.0.0.1 also accept connections on ::1. */
  readonly hasDefaultListeners: boolean;
  readonly siblingToken: string;
}

/** The servers beside the node's first broker. A further broker that writes a table uses their registry. */
export interface ServersOfNode {
  readonly urls: ReadonlyMap<string, SiblingServerUrls>;
  readonly listening: readonly string[];
}

export type BrokerViewCall = {
  readonly [Method in keyof BrokerView]: { readonly method: Method; readonly args: Parameters<BrokerView[Method]> };
}[keyof BrokerView];

export type MessageToFurtherBroker =
  | { readonly kind: "setup"; readonly setup: FurtherBrokerSetup }
  | { readonly kind: "servers"; readonly servers: ServersOfNode }
  | { readonly kind: "other cores"; readonly others: readonly CoreAddresses[] }
  | { readonly kind: "ping" }
  | PeerMessage<BrokerViewCall, unknown>;

export type MessageFromFurtherBroker =
  | { readonly kind: "loaded" }
  | { readonly kind: "pong" }
  | { readonly kind: "addresses"; readonly addresses: CoreAddresses }
  | PeerMessage<BrokerViewCall, unknown>;

/**
 * The messages between a node and the process of each server. They use the IPC channel, because every user of the
 * machine can read the arguments of a process.
 */

import type { KafkaOptions } from "@samsa/client";
import type { NodeCredential } from "@samsa/client/connections";
import type { Administrators } from "@samsa/console/server";
import type { InterNodeLogin } from "@samsa/metadata/configuration";
import type { ServerAuditEvent } from "../audit/server-audit.ts";
import type { PeerMessage } from "../process/peer-requests.ts";
import type { MetricSample } from "../watching/server-metrics.ts";
import type { ServerAddress } from "./define-server.ts";

interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** A listener of the node: the address that the cluster reports for it, and the one on this machine. */
export interface LocalListenerRoute {
  readonly advertised: Endpoint;
  readonly local: Endpoint;
}

export interface SiblingServerUrls {
  /** For this machine. */
  readonly url: string;
  /** For other machines, if they can reach the server. */
  readonly publicUrl: string;
}

/** The certificates follow in a separate message, which is repeated for each renewal. */
export interface ServerSetupMessage {
  readonly kind: "setup";
  readonly settings: unknown;
  readonly address: ServerAddress;
  readonly isHttps: boolean;
  readonly memoryScale: number | undefined;
  /** Whether the server runs on while its port is in use. */
  readonly isPortOptional: boolean;
  /** Undefined unless the server acts as the node. */
  readonly own:
    | { readonly connection: KafkaOptions; readonly login: InterNodeLogin | undefined; readonly siblingToken: string }
    | undefined;
  /** The listener for users; undefined if the server has none. */
  readonly users:
    | { readonly brokers: string; readonly isEncrypted: boolean; readonly requiresLogin: boolean }
    | undefined;
  /** The listener for users with OAuth tokens, if there is one. `isOnlyLogin`: no listener takes passwords. */
  readonly tokenUsers: { readonly brokers: string; readonly isOnlyLogin: boolean } | undefined;
  readonly voucher: NodeCredential | undefined;
  readonly administrators: Administrators;
  /** How the node's command line was called. */
  readonly commandPrefix: string;
  readonly routes: readonly LocalListenerRoute[];
  /** The running servers among those that it uses, by name. */
  readonly siblings: ReadonlyMap<string, SiblingServerUrls>;
  /** The names of the servers that listen now. */
  readonly listening: readonly string[];
}

/** Sent after each change. */
export interface ServerListeningMessage {
  readonly kind: "listening servers";
  readonly listening: readonly string[];
}

export interface ServerFailureMessage {
  readonly kind: "failed";
  readonly message: string;
  /** The system's error code, if the port cannot be opened. */
  readonly portError: string | undefined;
  /** Whether the cause is the state of the cluster, such as a partition without a leader. */
  readonly isOfCluster: boolean;
}

export type MessageFromServer =
  /** The process has loaded its code, and waits for the setup. */
  | { readonly kind: "loaded" }
  | { readonly kind: "listening"; readonly port: number }
  | ({ readonly kind: "second port" } & SecondPortAddress)
  | { readonly kind: "audit"; readonly event: ServerAuditEvent }
  /** One line of the log, in JSON. */
  | { readonly kind: "log"; readonly line: string }
  /** The response to `MetricsRequestMessage`. */
  | { readonly kind: "metrics"; readonly samples: readonly MetricSample[] }
  | PeerMessage
  | ServerFailureMessage;

export interface MetricsRequestMessage {
  readonly kind: "metrics";
}

export interface SecondPortAddress {
  readonly port: number;
  /** For clients on this machine. */
  readonly url: string;
  /** Its host is 0.0.0.0 or [::] if the port listens on all addresses. */
  readonly boundUrl: string;
}

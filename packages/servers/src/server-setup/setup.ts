/** What a server gets from its node or from its command, and what its `open.ts` returns. */

import type { Socket } from "node:net";
import type { KafkaOptions } from "@samsa/client";
import type { NodeCredential } from "@samsa/client/connections";
import type { Administrators } from "@samsa/console/server";
import type { TlsOptions, World } from "@samsa/env";
import type { RegistryOptions } from "@samsa/registry/api";
import type { ServerAddress } from "../definition/define-server.ts";
import type { SiblingServerUrls } from "../definition/messages.ts";
import type { HttpSecurityOptions } from "../http-security/api-server.ts";
import type { ServerCertificate } from "../http-security/server-certificate.ts";
import type { UserSessions } from "../http-security/user-sessions.ts";
import type { MetricSample } from "../watching/server-metrics.ts";

/** The IPC channel to the server's attachment in the node. */
export interface NodeIpcChannel {
  send(message: object): void;
  /** The listener gets all messages, and must ignore kinds that it does not know. */
  onMessage(listener: (message: never, connection?: Socket) => void): void;
}

/** Another server of the same node. */
export interface SiblingServer extends SiblingServerUrls {
  isListening(): boolean;
  /** The bearer token with which this server acts as the node there. */
  readonly token: string | undefined;
  /** Returns the trusted certificates, which may be renewed. */
  tls(): TlsOptions | undefined;
}

export interface ServerSetup extends ServerAddress {
  readonly world: World;
  /** The key or the option that sets `hosts`, for messages. */
  readonly hostsSetting: string;
  /** The server's own connection. */
  readonly own: KafkaOptions;
  /** `connection` returns the options for users, without their credentials. */
  readonly users: {
    readonly connection: (login?: "token") => KafkaOptions;
    readonly requiresLogin: boolean;
    readonly takesOnlyTokens?: boolean;
  };
  /** Undefined for HTTP without TLS. */
  readonly certificate: ServerCertificate | undefined;
  readonly siblings: ReadonlyMap<string, SiblingServer>;
  /** Lets the brokers trust the IP addresses that the server reports; undefined without a node. */
  readonly voucher?: NodeCredential | undefined;
  /** Whether the server runs on while its port is in use. */
  readonly isPortOptional?: boolean;
  /** Undefined without a node. `certificate`: the node's, also if the server does not use it for HTTPS. */
  readonly node?: NodeIpcChannel & {
    readonly certificate: ServerCertificate | undefined;
    readonly siblingToken: string | undefined;
    readonly administrators: Administrators;
    readonly commandPrefix: string;
  };
}

export interface ServerContext extends ServerSetup {
  /** The users who have logged in; undefined if no login is required. */
  readonly sessions: UserSessions | undefined;
  readonly http: HttpSecurityOptions;
}

export interface OpenedServer {
  /** Resolves with the bound port. Rejects with the system's error. Undefined if the node listens for the server. */
  readonly listen?: (address: { readonly host: string; readonly port: number }) => Promise<number>;
  /** Called once the server listens. Returns the message and the fields of the log line. */
  ready?(port: number): Promise<{ readonly message: string; readonly [field: string]: unknown }>;
  /** The node serves them with its own. */
  metrics?(): Promise<readonly MetricSample[]>;
  close(): Promise<void>;
}

export type ServerOpener = (context: ServerContext, settings: unknown) => Promise<OpenedServer>;

/** The options of a client of the node's own registry. */
export function siblingRegistryOptions({ url, token, tls }: SiblingServer): RegistryOptions {
  const trusted = tls();
  return { url, ...(token === undefined ? {} : { token }), ...(trusted === undefined ? {} : { tls: trusted }) };
}

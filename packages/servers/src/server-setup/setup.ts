/** How a SQL server or a registry connects to its cluster, and how it serves its clients. */
import type { KafkaOptions } from "@samsa/client";
import type { Voucher } from "@samsa/client/connections";
import type { ServerCertificate } from "../http-security/server-certificate.ts";

export interface ServerSetup {
  readonly host: string;
  readonly port: number;
  /** The server's own connection. */
  readonly own: KafkaOptions;
  /** The connection options for users, without their credentials; undefined if no login is required. */
  readonly people: (() => KafkaOptions) | undefined;
  /** Lets the brokers trust the IP addresses that the server reports; undefined if the server has no node. */
  readonly voucher?: Voucher | undefined;
  /** The token by which the servers beside one node know each other; undefined without a node. */
  readonly siblingToken?: string | undefined;
  /** Undefined for HTTP without TLS. */
  readonly certificate: ServerCertificate | undefined;
}

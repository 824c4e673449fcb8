/**
 * The setup of a SQL server or a registry that a node has started. The node sends it over the IPC channel, so that no passwords
 * appear in the process list.
 */
import type { KafkaOptions } from "@samsa/client";
import type { Voucher } from "@samsa/client/connections";
import { saslOptionsOf } from "@samsa/commands/logins";
import type { OwnLogin } from "@samsa/metadata/configuration";
import { certificateFromNode } from "../http-security/certificate-of-node.ts";
import type { ServerSetup } from "./setup.ts";

/** The node's certificate is sent in a separate message, and again when it is renewed. */
export interface SetupMessage {
  readonly kind: "server setup";
  readonly host: string;
  readonly port: number;
  readonly own: KafkaOptions;
  /** Undefined if the brokers do not authenticate each other. */
  readonly ownLogin: OwnLogin | undefined;
  /** The listener for users' logins; undefined if no login is required. */
  readonly people:
    | { readonly brokers: readonly string[]; readonly isEncrypted: boolean; readonly voucher: Voucher | undefined }
    | undefined;
  readonly isHttps: boolean;
  readonly siblingToken: string;
}

export async function setupOfNode(): Promise<ServerSetup> {
  // Both listeners are registered at once, because earlier messages would be lost.
  const certificateToCome = certificateFromNode();
  const { host, port, own, ownLogin, people, isHttps, siblingToken } = await setupMessage();
  const certificate = isHttps || people?.isEncrypted === true ? await certificateToCome : undefined;
  const connection = (): KafkaOptions => ({
    brokers: people?.brokers ?? [],
    ...(people?.isEncrypted === true && certificate !== undefined ? { tls: certificate.clientTls } : {}),
  });
  return {
    host,
    port,
    own: ownLogin === undefined ? own : { ...own, sasl: saslOptionsOf(ownLogin) },
    people: people && connection,
    voucher: people?.voucher,
    siblingToken,
    certificate: isHttps ? certificate : undefined,
  };
}

function setupMessage(): Promise<SetupMessage> {
  return new Promise((resolve) => {
    const take = (message: Partial<SetupMessage>) => {
      if (message.kind !== "server setup") return;
      process.off("message", take);
      resolve(message as SetupMessage);
    };
    process.on("message", take);
  });
}

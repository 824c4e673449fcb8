/** How a gateway reaches the brokers, and how pages reach the gateway. */
import { Kafka } from "@samsa/client";
import type { Voucher } from "@samsa/client/connections";
import { StartError } from "@samsa/commands/calling";
import { clientOptionsOf } from "@samsa/commands/connection";
import type { TlsOptions, World } from "@samsa/env";
import { certificateOfFile } from "../http-security/certificate-of-file.ts";
import type { ServerCertificate } from "../http-security/server-certificate.ts";
import type { FindBrokers } from "./known-brokers.ts";

export interface GatewaySetup extends AsyncDisposable {
  readonly findBrokers: FindBrokers;
  /** For the connections to the brokers; undefined if the listener has no TLS. */
  readonly tls: (() => TlsOptions) | undefined;
  /** For the connections of pages; undefined without TLS. */
  readonly certificate: ServerCertificate | undefined;
  /** Whether the brokers require a login. */
  readonly wantsLogin: boolean;
  /** Lets the brokers trust the addresses of pages; undefined without a node. */
  readonly voucher?: Voucher | undefined;
}

export interface Asked {
  readonly brokers: string;
  /** The configuration of the gateway's own client. */
  readonly commandConfig: string | undefined;
  /** A file with the certificate for pages. */
  readonly httpsConfig: string | undefined;
}

const findMsMax = 5000;

/** The setup of a gateway for any cluster. Rejects if the cluster cannot be reached. */
export async function setupOfFiles(
  { brokers, commandConfig, httpsConfig }: Asked,
  world: World,
): Promise<GatewaySetup> {
  const own = commandConfig === undefined ? {} : await clientOptionsOf(commandConfig);
  const wantsLogin = own.sasl !== undefined;
  const tls = own.tls === true ? {} : own.tls || undefined;
  // With SASL, brokers know users by their logins, whatever certificate the connection has.
  if (!wantsLogin && tls?.cert !== undefined)
    throw new StartError(
      `${commandConfig} has a certificate as its login, and every web page would have the permissions of its user. Pages need a listener with SASL.`,
    );
  const kafka = new Kafka({
    ...{ clientId: "samsa-gateway", allowAutoTopicCreation: false, logger: world.logger },
    ...own,
    brokers,
  });
  try {
    await kafka.connect();
    const admin = kafka.admin();
    return {
      async findBrokers() {
        const { brokers: found } = await admin.cluster.describe({ timeoutMs: findMsMax });
        return new Map(found.map(({ id, host, port }) => [id, { host, port }]));
      },
      tls: tls && (() => tls),
      certificate: httpsConfig === undefined ? undefined : await certificateOfFile(httpsConfig, world),
      wantsLogin,
      [Symbol.asyncDispose]: () => kafka.close(),
    };
  } catch (error) {
    await kafka.close();
    throw error;
  }
}

/** The setup of a gateway that a node has started: the node says where the brokers are, and sends its certificate. */
import type { TlsOptions } from "@samsa/env";
import { certificateFromNode } from "../http-security/certificate-of-node.ts";
import type { ServerCertificate } from "../http-security/server-certificate.ts";
import type { FromGateway, ToGateway } from "./gateway-messages.ts";
import type { GatewaySetup } from "./gateway-setup.ts";
import type { FindBrokers, Place } from "./known-brokers.ts";

type SetupMessage = Extract<ToGateway, { kind: "gateway setup" }>;

export async function setupBesideNode(): Promise<GatewaySetup> {
  // Both listeners are registered at once, because earlier messages would be lost.
  const certificateToCome = certificateFromNode();
  const { isHttps, isEncrypted, wantsLogin, voucher } = await setupMessage();
  const certificate = isHttps || isEncrypted ? await certificateToCome : undefined;
  return {
    findBrokers: brokersOfNode(),
    tls: isEncrypted && certificate !== undefined ? clientTls(certificate) : undefined,
    certificate: isHttps ? certificate : undefined,
    wantsLogin,
    voucher,
    async [Symbol.asyncDispose]() {},
  };
}

export function sendToNode(message: FromGateway): void {
  // The node may have exited. Then this process ends, too.
  process.send?.(message, undefined, undefined, () => {});
}

function setupMessage(): Promise<SetupMessage> {
  return new Promise((resolve) => {
    const take = (message: Partial<ToGateway>) => {
      if (message.kind !== "gateway setup") return;
      process.off("message", take);
      resolve(message as SetupMessage);
    };
    process.on("message", take);
  });
}

function brokersOfNode(): FindBrokers {
  let asked = Promise.withResolvers<ReadonlyMap<number, Place>>();
  process.on("message", (message: Partial<ToGateway>) => {
    if (message.kind !== "brokers" || message.places === undefined) return;
    asked.resolve(message.places);
    asked = Promise.withResolvers();
  });
  return () => {
    sendToNode({ kind: "brokers" });
    return asked.promise;
  };
}

/** The same object until the certificate is renewed, because connections with the same options share their memory. */
function clientTls(certificate: ServerCertificate): () => TlsOptions {
  let tls = certificate.clientTls;
  certificate.renewAt({
    setSecureContext() {
      tls = certificate.clientTls;
    },
  });
  return () => tls;
}

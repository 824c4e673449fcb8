/**
 * The console of a node. Its port is open from the start; the process that serves the pages is started by the first
 * connection.
 */
import { createServer } from "node:net";
import type { Node } from "@samsa/broker";
import { shownAddress } from "@samsa/commands/terminal";
import type { Logger } from "@samsa/env";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import { CertificateOfNode } from "../http-security/certificate-of-node.ts";
import { listenerForPeople } from "../http-security/listener-for-people.ts";
import { isLoopback, metricsWantToken } from "../http-security/open-listener.ts";
import { voucherOf } from "../http-security/voucher-of-node.ts";
import { reachableHost } from "../settings/machine-name.ts";
import { type BesideSettings, type ConsoleSettings, metricsSettingsOf } from "../settings/server-keys.ts";
import {
  firstBytesOnly,
  isEncryptedHead,
  isForWatchers,
  readFirstBytes,
  sendToHttps,
  watchers,
} from "./first-bytes.ts";

/** After this time without visitors the process that serves the console exits, until the next connection. */
const idleMs = 5 * 60_000;

export interface PageOptions {
  readonly settings: ConsoleSettings;
  readonly node: Node;
  readonly config: BrokerConfig;
  readonly logger: Logger;
  /** The schema registry beside the node. */
  readonly registry?: BesideSettings;
  /** The Connect worker beside the node. */
  readonly connect?: BesideSettings;
  /** The catalog of the tables beside the node. */
  readonly tables?: BesideSettings | undefined;
}

export interface OpenPage {
  readonly address: string;
  /** The address that Prometheus scrapes. */
  readonly metricsAddress: string;
  close(): void;
}

/** Returns undefined if the node has no console. Rejects with the platform's error if the port cannot be opened. */
export async function openPage({
  settings,
  node,
  config,
  logger,
  registry,
  connect,
  tables,
}: PageOptions): Promise<OpenPage | undefined> {
  const { port, host, allowedHosts, isReadOnly } = settings;
  if (port < 0) return undefined;
  const listener = listenerForPeople(config, host);
  const broker = node.listeners.find(({ name }) => name === listener?.name);
  if (listener === undefined || broker === undefined) {
    if (config.list("process.roles").includes("broker"))
      logger.info(
        "The console is disabled, because no listener supports logins with a password. samsa console --command-config FILE starts one",
      );
    return undefined;
  }
  const { wantsLogin: signsIn, isEncrypted, withCertificate } = listener;
  const isHttps = withCertificate !== undefined && !isLoopback(host);
  const server = createServer(firstBytesOnly);
  const bound = await new Promise<number>((resolve, reject) => {
    // The listener stays registered: later errors, such as EMFILE, concern single connections only.
    server.on("error", reject);
    server.listen({ port, ...(host === "" ? {} : { host }) }, () => {
      const address = server.address();
      resolve(typeof address === "object" && address !== null ? address.port : port);
    });
  });
  const bootstrapServers = shownAddress(broker.advertised);
  const load = async () => {
    const { PageProcess } = await import("./page-process.ts");
    const { addressBesideNode, addressForClients } = await import("../server-setup/address-beside-node.ts");
    const beside = [registry, connect, tables].map((server) =>
      server !== undefined && server.port > 0 ? server : undefined,
    );
    const [registryUrl, connectUrl, tablesUrl] = beside.map((server) => server && addressBesideNode(config, server));
    const page = {
      ...{ bootstrapServers, signsIn, isEncrypted, isHttps, allowedHosts, isReadOnly, idleMs },
      ...{ registry: registryUrl, connect: connectUrl },
      tables:
        tables === undefined || tablesUrl === undefined
          ? undefined
          : { url: tablesUrl, address: addressForClients(config, tables, broker.advertised.host) },
    };
    // Without TLS on this listener, the servers beside the node may still have a certificate.
    const certificates = beside.map((server) => server && listenerForPeople(config, server.host)?.withCertificate);
    const certified = withCertificate ?? certificates.find((name) => name !== undefined);
    const certificate = certified === undefined ? undefined : CertificateOfNode.of(node, certified);
    return new PageProcess({ settings: page, node, certificate, voucher: voucherOf(node, config), logger });
  };
  let process: ReturnType<typeof load> | undefined;
  const { token } = metricsSettingsOf(config.layers.fixed);
  const watch = watchers({ node, access: { token, isSecured: metricsWantToken(config, host), names: allowedHosts } });
  server.on("connection", (connection) =>
    readFirstBytes(connection, (head) => {
      if (isForWatchers(head)) {
        watch(connection, head);
        return;
      }
      if (isHttps && !isEncryptedHead(head)) {
        sendToHttps(connection, head);
        return;
      }
      process ??= load();
      // The package may have been replaced or removed since the start. Then there is no console, and the node keeps
      // running.
      process
        .then((loaded) => loaded.take(connection, head))
        .catch((error: unknown) => {
          connection.destroy();
          process = undefined;
          logger.warn("The console could not be started", { error });
        });
    }),
  );
  const address = shownAddress({ host: reachableHost(host), port: bound });
  return {
    address: `${isHttps ? "https" : "http"}://${address}`,
    metricsAddress: `http://${address}/metrics`,
    close() {
      server.close();
      process?.then((loaded) => loaded.end()).catch(() => {});
    },
  };
}

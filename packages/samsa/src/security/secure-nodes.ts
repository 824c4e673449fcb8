/** The settings of the nodes of `samsa security init`: a single one, or one for each machine of a cluster. */
import { randomBytes } from "node:crypto";
import { isIP } from "node:net";
import { join, posix } from "node:path";
import { StartError } from "@samsa/commands/calling";
import { formatAddress } from "@samsa/commands/terminal";
import { loginModuleClassNames } from "@samsa/metadata/configuration";
import { tablesLocationRequiredKey } from "@samsa/servers";
import { isLoopback } from "@samsa/servers/open-listener";
import { perNodeConfigKeys } from "../local-cluster/common-settings.ts";
import { replicationSettingsForBrokers } from "../local-cluster/node-settings.ts";
import { oneNodeSettingsForPort, targetReplicationFactor } from "../settings/one-node-defaults.ts";
import { coresKey } from "../settings/samsa-keys.ts";

type Setting = readonly [key: string, value: string];

export interface SecurityFilesOptions {
  /** An absolute path. */
  readonly directory: string;
  /**
   * The hosts by which clients reach the node; the first one is advertised. If empty, only this machine can connect.
   */
  readonly hosts: readonly string[];
  /**
   * The port for clients with certificates. The controller has the next one, and clients with passwords the one after
   * it.
   */
  readonly port: number;
  /** The machines of a cluster. With them, `hosts` are only further names. */
  readonly nodes?: readonly string[] | undefined;
  /** The absolute path of a node's folder on its machine; by default where it is written. */
  readonly nodeDirectory?: string | undefined;
  /** The log directory of a single node, if that is not beside its other files. */
  readonly dataDirectory?: string | undefined;
  /** The log directory is not formatted, because a restore fills it. */
  readonly withoutStorage?: boolean | undefined;
  readonly overrides?: readonly Setting[] | undefined;
}

export interface SecureNode {
  /** Where its files are written. */
  readonly folder: string;
  readonly settings: ReadonlyMap<string, string>;
}

export const administrator = "admin";
export const nodeUser = "node";
export const tokenKey = "delegation.token.secret.key";
export const voterCount = 3;
const tokenKeyBytes = 32;
const allCores: Setting = [coresKey, "auto"];

/** Throws `StartError`. */
export function planSecureNodes(request: SecurityFilesOptions): SecureNode[] {
  checkRequest(request);
  const { directory, nodes = [], nodeDirectory, overrides = [] } = request;
  const shared = sharedSettings(request);
  const nodeAt = (folder: string, own: readonly Setting[]): SecureNode => {
    // The machines may run Linux while this command runs on Windows.
    const pathOf = (name: string) =>
      nodeDirectory === undefined ? join(folder, name) : posix.join(nodeDirectory, name);
    const files: Setting[] = [
      ["log.dirs", request.dataDirectory ?? pathOf("data")],
      ["ssl.keystore.type", "PEM"],
      ["ssl.keystore.location", pathOf("node.pem")],
      ["ssl.truststore.type", "PEM"],
      ["ssl.truststore.location", pathOf("ca.pem")],
    ];
    return { folder, settings: new Map([...own, ...files, ...shared, ...overrides]) };
  };
  if (nodes.length === 0) return [nodeAt(directory, singleNodeSettings(request))];
  return nodes.map((host, index) => nodeAt(join(directory, `node-${index + 1}`), machineSettings(request, host)));
}

function checkRequest({ nodes = [], nodeDirectory, overrides = [] }: SecurityFilesOptions): void {
  for (const [index, host] of nodes.entries()) {
    if (host === "0.0.0.0" || host === "::" || (isIP(host) === 0 && !/^\w[\w.-]*$/.test(host)))
      throw new StartError(`--node ${host} is not the name or address of a machine. --port sets the port.`);
    if (nodes.indexOf(host) < index) throw new StartError(`--node ${host} is given twice.`);
  }
  if (nodes.length > 0 && nodes.length < targetReplicationFactor)
    throw new StartError("Three replicas need --node for at least three machines. For a single node, use --host.");
  if (nodeDirectory !== undefined && (nodes.length === 0 || !/^(?:[a-z]:)?[\\/]/i.test(nodeDirectory)))
    throw new StartError("--node-directory needs --node and an absolute path, such as /var/lib/samsa.");
  const own = overrides.find(([key]) => [...perNodeConfigKeys, "log.dir", "log.dirs"].includes(key));
  if (own !== undefined)
    throw new StartError(`--override cannot set ${own[0]}, which follows from the hosts, the port and the directory.`);
}

/** A wildcard such as `*.example.com` is only valid in a certificate. */
export function advertisedHostOf(hosts: readonly string[]): string | undefined {
  return hosts.find((host) => !host.startsWith("*"));
}

function listenersAt(host: string, port: number, isController = true): string {
  const at = (offset: number) => formatAddress({ host, port: port + offset });
  return `SSL://${at(0)},USERS://${at(2)}${isController ? `,CONTROLLER://${at(1)}` : ""}`;
}

function singleNodeSettings({ hosts, port }: SecurityFilesOptions): Setting[] {
  const host = advertisedHostOf(hosts);
  return [
    ...oneNodeSettingsForPort(port),
    // Apache Kafka can start with this file, too; its defaults require three brokers.
    ...replicationSettingsForBrokers(1),
    ["listeners", listenersAt(host === undefined ? "127.0.0.1" : "", port)],
    // The controller is advertised, too, because nodes on other machines may join.
    ...(host === undefined ? [] : [["advertised.listeners", listenersAt(host, port)] as const]),
    // A node that only its own machine can reach is for trying.
    ...(host === undefined || isLoopback(host) ? [] : [allCores]),
  ];
}

function machineSettings({ nodes = [], port }: SecurityFilesOptions, host: string): Setting[] {
  const voters = nodes.slice(0, voterCount);
  const isController = voters.includes(host);
  return [
    ["node.id", String(nodes.indexOf(host) + 1)],
    ["process.roles", isController ? "broker,controller" : "broker"],
    // A machine in a cloud cannot bind its public address.
    ["listeners", listenersAt(isLoopback(host) ? host : "", port, isController)],
    ["advertised.listeners", listenersAt(host, port, isController)],
    ["controller.listener.names", "CONTROLLER"],
    ["controller.quorum.bootstrap.servers", voters.map((each) => formatAddress({ host: each, port: port + 1 })).join()],
    ...replicationSettingsForBrokers(nodes.length),
    ["samsa.servers.host", isLoopback(host) ? host : isIP(host) === 6 ? "::" : "0.0.0.0"],
    [tablesLocationRequiredKey, "true"],
    ...(isLoopback(host) ? [] : [allCores]),
  ];
}

function sharedSettings({ hosts, nodes = [] }: SecurityFilesOptions): Setting[] {
  const names = [...nodes, ...hosts].filter((host) => !host.startsWith("*") && isIP(host) === 0);
  return [
    ["listener.security.protocol.map", "SSL:SSL,USERS:SASL_SSL,CONTROLLER:SSL"],
    // For users added by `samsa users`, among them those of the console and of the SQL server.
    ["listener.name.users.sasl.enabled.mechanisms", "SCRAM-SHA-256,SCRAM-SHA-512"],
    ...["scram-sha-256", "scram-sha-512"].map((mechanism): [string, string] => [
      `listener.name.users.${mechanism}.sasl.jaas.config`,
      `${loginModuleClassNames["SCRAM-SHA-512"]} required;`,
    ]),
    ["security.inter.broker.protocol", "SSL"],
    ["ssl.client.auth", "required"],
    // Maps the certificate CN=shop to the user shop.
    ["ssl.principal.mapping.rules", "RULE:CN=([^,]*)/$1/,DEFAULT"],
    // Lets a client with a certificate log in to the HTTP servers, with a delegation token.
    [tokenKey, randomBytes(tokenKeyBytes).toString("base64url")],
    ["authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"],
    ["super.users", `User:${administrator};User:${nodeUser}`],
    ...(names.length === 0 ? [] : [["samsa.console.hosts", names.join()] as const]),
  ];
}

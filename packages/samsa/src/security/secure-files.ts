/**
 * Creates the files for a secured node's first start: a CA, certificates signed by it, the node's configuration, and a
 * client configuration for its administrator.
 *
 * Invariant: files with a private key can only be read by their owner.
 */
import { randomBytes, X509Certificate } from "node:crypto";
import { mkdir, readFile, rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { StartError } from "@samsa/commands/calling";
import { createRealWorld, silentLogger } from "@samsa/env";
import { retryWhileInUse } from "@samsa/env/platform";
import { loginModuleClassNames } from "@samsa/metadata/configuration";
import { randomUuid } from "@samsa/protocol";
import { oneNodeSettingsForPort, replicationFactorOneSettings } from "../settings/one-node-defaults.ts";
import { validateServerProperties } from "../settings/server-properties.ts";
import { formatProperties } from "../settings/write-properties.ts";
import { formatStorage } from "../storage/format-storage.ts";
import { type CertificateAndKey, makeCertificate } from "./make-certificate.ts";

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
}

const authorityDays = 3650;
const certificateDays = 365;
const localHosts = ["localhost", "127.0.0.1", "::1"];
const secretMode = 0o600;
const administrator = "admin";
const administratorFile = "client.properties";
const nodeUser = "node";
const tokenKey = "delegation.token.secret.key";
const tokenKeyBytes = 32;
const superUsers = ["super.users", `User:${administrator};User:${nodeUser}`] as const;

/** Rejects with `StartError` if one of the files already exists. */
export async function writeSecurityFiles(request: SecurityFilesOptions): Promise<void> {
  const { directory, hosts } = request;
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const world = createRealWorld({ logger: silentLogger });
  // The CA has a unique name, so that a truststore may contain several: for two clusters, or while one replaces the
  // other.
  const name = `Samsa authority ${world.random.bytes(4).toString("hex")}`;
  const authority = await makeCertificate({ name, days: authorityDays, isAuthority: true });
  const signed = { days: certificateDays, issuer: authority };
  const node = await makeCertificate({ ...signed, name: nodeUser, hosts: [...new Set([...hosts, ...localHosts])] });
  const admin = await makeCertificate({ ...signed, name: administrator });
  const settings = nodeSettings(request);
  const files: readonly [string, string][] = [
    // Written first, because the CA's key must not be lost.
    ["ca.key", authority.key],
    ["ca.pem", authority.cert],
    ["node.pem", node.key + node.cert],
    ["admin.pem", admin.key + admin.cert],
    ["server.properties", textOf(settings)],
    [administratorFile, textOf(clientSettings(admin, authority.cert))],
    // The client configuration with which another node joins.
    [
      "node.properties",
      textOf([
        ["security.protocol", "SSL"],
        ...storeSettings(directory, "node.pem"),
        superUsers,
        [tokenKey, settings.get(tokenKey) ?? ""],
      ]),
    ],
  ];
  for (const [file, text] of files) await writeNew(join(directory, file), text);
  const { config } = validateServerProperties(settings);
  const clusterId = randomUuid(world.random.bytes(16));
  const format = { config, clusterId, voters: "standalone", ignoreFormatted: false, features: new Map() } as const;
  await formatStorage(world, format, () => {});
}

/**
 * Creates a certificate again, or one for another client, signed by the CA that `writeSecurityFiles` has left in the
 * directory. A node's certificate keeps its hosts and gets `hosts` in addition. Returns the paths of the files. Rejects
 * with `StartError`.
 */
export async function writeCertificate(
  directory: string,
  name: string,
  hosts: readonly string[],
): Promise<readonly string[]> {
  const read = (file: string) => readFile(join(directory, file), "utf8");
  const [cert, key] = await Promise.all([read("ca.pem"), read("ca.key")]).catch((error: Error) => {
    throw new StartError(`${directory} contains no CA: ${error.message}. samsa security init creates one.`);
  });
  if (!/^\w[\w.-]*$/.test(name) || ["ca", "client", "server"].includes(name))
    throw new StartError(
      `${name} is not a valid certificate name: use letters, digits, ".", "_" and "-". The names "ca", "client" and "server" are reserved.`,
    );
  const path = join(directory, `${name}.pem`);
  const oldHosts = await read(`${name}.pem`).then(hostsIn, () => (name === nodeUser ? localHosts : []));
  const allHosts = [...new Set([...oldHosts, ...hosts])];
  const made = await makeCertificate({ name, days: certificateDays, hosts: allHosts, issuer: { cert, key } });
  await replaceFile(path, made.key + made.cert);
  if (allHosts.length > 0) return [path];
  const client = join(directory, name === administrator ? administratorFile : `${name}.properties`);
  await replaceFile(client, textOf(clientSettings(made, cert)));
  return [path, client];
}

/** Returns the hosts of the certificate in the file. */
function hostsIn(pem: string): string[] {
  const { subjectAltName } = new X509Certificate(pem.slice(pem.indexOf("-----BEGIN CERTIFICATE")));
  return subjectAltName?.split(", ").map((name) => name.slice(name.indexOf(":") + 1)) ?? [];
}

/** Replaces the file atomically: readers see the old text or the new one. */
async function replaceFile(path: string, text: string): Promise<void> {
  await writeFile(`${path}.tmp`, text, { mode: secretMode, flush: true });
  await retryWhileInUse(() => rename(`${path}.tmp`, path));
}

async function writeNew(path: string, text: string): Promise<void> {
  try {
    await writeFile(path, text, { flag: "wx", mode: secretMode });
  } catch (error) {
    if (Error.isError(error) && "code" in error && error.code === "EEXIST")
      throw new StartError(`${path} already exists and is not overwritten. Choose another directory.`);
    throw error;
  }
}

/** A wildcard such as `*.example.com` is only valid in a certificate. */
export function advertisedHostOf(hosts: readonly string[]): string | undefined {
  return hosts.find((host) => !host.startsWith("*"));
}

function nodeSettings({ directory, hosts, port }: SecurityFilesOptions): ReadonlyMap<string, string> {
  const host = advertisedHostOf(hosts);
  const listenersAt = (address: string) =>
    `SSL://${address}:${port},USERS://${address}:${port + 2},CONTROLLER://${address}:${port + 1}`;
  return new Map([
    ...oneNodeSettingsForPort(port),
    // Apache Kafka can start with this file, too; its defaults require three brokers.
    ...replicationFactorOneSettings,
    ["listeners", listenersAt(host === undefined ? "127.0.0.1" : "")],
    // The controller is advertised, too, because nodes on other machines may join.
    ...(host === undefined ? [] : [["advertised.listeners", listenersAt(host)] as const]),
    ["listener.security.protocol.map", "SSL:SSL,USERS:SASL_SSL,CONTROLLER:SSL"],
    // For users added by `samsa users`, among them those of the console and of the SQL server.
    ["listener.name.users.sasl.enabled.mechanisms", "SCRAM-SHA-256,SCRAM-SHA-512"],
    ...["scram-sha-256", "scram-sha-512"].map((mechanism): [string, string] => [
      `listener.name.users.${mechanism}.sasl.jaas.config`,
      `${loginModuleClassNames["SCRAM-SHA-512"]} required;`,
    ]),
    ["security.inter.broker.protocol", "SSL"],
    ["log.dirs", join(directory, "data")],
    ...storeSettings(directory, "node.pem"),
    ["ssl.client.auth", "required"],
    // Maps the certificate CN=shop to the user shop.
    ["ssl.principal.mapping.rules", "RULE:CN=([^,]*)/$1/,DEFAULT"],
    // Lets a client with a certificate log in to the HTTP servers, with a delegation token.
    [tokenKey, randomBytes(tokenKeyBytes).toString("base64url")],
    ["authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"],
    superUsers,
  ]);
}

/** Contains the certificates themselves, so that the file works on any machine. */
function clientSettings({ key, cert }: CertificateAndKey, authority: string): [string, string][] {
  return [
    ["security.protocol", "SSL"],
    ["ssl.keystore.type", "PEM"],
    ["ssl.keystore.key", key],
    ["ssl.keystore.certificate.chain", cert],
    ["ssl.truststore.type", "PEM"],
    ["ssl.truststore.certificates", authority],
  ];
}

function storeSettings(directory: string, keystore: string): [string, string][] {
  return [
    ["ssl.keystore.type", "PEM"],
    ["ssl.keystore.location", join(directory, keystore)],
    ["ssl.truststore.type", "PEM"],
    ["ssl.truststore.location", join(directory, "ca.pem")],
  ];
}

function textOf(settings: Iterable<readonly [string, string]>): string {
  return formatProperties(Array.from(settings, ([key, value]): [string, string] => [key, value]));
}

/**
 * Creates the files for a secured cluster's first start: a CA, certificates signed by it, the nodes' settings, and a
 * client configuration for its administrator.
 *
 * Invariant: files with a private key can only be read by their owner.
 */
import { X509Certificate } from "node:crypto";
import { chown, mkdir, readdir, readFile, rename, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { StartError } from "@samsa/commands/calling";
import { createRealWorld, silentLogger } from "@samsa/env";
import { retryWhileInUse } from "@samsa/env/platform";
import { randomUuid } from "@samsa/protocol";
import { validateServerProperties } from "../settings/server-properties.ts";
import { formatProperties } from "../settings/write-properties.ts";
import { formatStorage } from "../storage/format-storage.ts";
import { type CertificateAndKey, makeCertificate } from "./make-certificate.ts";
import {
  administrator,
  nodeUser,
  planSecureNodes,
  type SecurityFilesOptions,
  tokenKey,
  voterCount,
} from "./secure-nodes.ts";

const authorityDays = 3650;
const certificateDays = 365;
const localHosts = ["localhost", "127.0.0.1", "::1"];
const secretMode = 0o600;
const administratorFile = "client.properties";

/** Rejects with `StartError` if one of the files already exists. Resolves with the warnings about settings. */
export async function writeSecurityFiles(request: SecurityFilesOptions): Promise<readonly string[]> {
  const { directory, hosts, nodes: machines = [], port } = request;
  const nodes = planSecureNodes(request).map((node) => ({
    ...node,
    ...validateServerProperties(
      new Map([...node.settings, ["log.dirs", request.dataDirectory ?? join(node.folder, "data")]]),
    ),
  }));
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const world = createRealWorld({ logger: silentLogger });
  // The CA has a unique name, so that a truststore may contain several: for two clusters, or while one replaces the
  // other.
  const name = `Samsa authority ${world.random.bytes(4).toString("hex")}`;
  const authority = await makeCertificate({ name, days: authorityDays, isAuthority: true });
  const signed = { days: certificateDays, issuer: authority };
  const node = await makeCertificate({
    ...signed,
    name: nodeUser,
    hosts: [...new Set([...machines, ...hosts, ...localHosts])],
  });
  const admin = await makeCertificate({ ...signed, name: administrator });
  const files: readonly [string, string][] = [
    // Written first, because the CA's key must not be lost.
    ["ca.key", authority.key],
    ["ca.pem", authority.cert],
    ["node.pem", node.key + node.cert],
    ["admin.pem", admin.key + admin.cert],
    [administratorFile, textOf(clientSettings(admin, authority.cert))],
  ];
  for (const [file, text] of files) await writeNew(join(directory, file), text);
  const clusterId = randomUuid(world.random.bytes(16));
  const voters = machines.slice(0, voterCount).map((host, index) => ({
    nodeId: index + 1,
    directoryId: randomUuid(world.random.bytes(16)),
    endpoints: [{ name: "CONTROLLER", host, port: port + 1 }],
  }));
  for (const [index, { folder, settings, config }] of nodes.entries()) {
    if (folder !== directory) {
      await mkdir(folder, { recursive: true, mode: 0o700 });
      await writeNew(join(folder, "ca.pem"), authority.cert);
      await writeNew(join(folder, "node.pem"), node.key + node.cert);
    }
    await writeNew(join(folder, "server.properties"), textOf(settings));
    await writeNew(join(folder, "node.properties"), textOf(joinSettings(settings)));
    if (request.withoutStorage) continue;
    const own = machines.length === 0 ? "standalone" : index < voterCount ? voters : undefined;
    await formatStorage(
      world,
      { config, clusterId, voters: own, ignoreFormatted: false, features: new Map() },
      () => {},
    );
  }
  return nodes[0]?.warnings ?? [];
}

/** The client configuration with which another node joins. It has what the cluster does not reveal. */
function joinSettings(settings: ReadonlyMap<string, string>): [string, string][] {
  const isHidden = (key: string) =>
    key === tokenKey || /^(?:ssl\.(?:key|trust)store\.|super\.users$|org\.apache\.kafka\.sasl\.)/.test(key);
  return [["security.protocol", "SSL"], ...[...settings].filter(([key]) => isHidden(key))];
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
  const folders = name === nodeUser ? (await readdir(directory)).filter((entry) => /^node-\d+$/.test(entry)) : [];
  const copies = folders.sort().map((folder) => join(directory, folder, "node.pem"));
  for (const copy of copies) await replaceFile(copy, made.key + made.cert);
  if (allHosts.length > 0) return [path, ...copies];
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
  // Root renews the certificate of a node that runs as another user.
  const old = await stat(path).catch(() => undefined);
  if (old !== undefined && process.getuid?.() === 0) await chown(`${path}.tmp`, old.uid, old.gid);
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

function textOf(settings: Iterable<readonly [string, string]>): string {
  return formatProperties(Array.from(settings, ([key, value]): [string, string] => [key, value]));
}

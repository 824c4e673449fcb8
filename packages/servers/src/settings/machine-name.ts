/**
 * Determines this machine's host name, which is advertised to clients if a listener is bound to all addresses and
 * `advertised.listeners` is not set.
 */
import { X509Certificate } from "node:crypto";
import { lookup, lookupService } from "node:dns/promises";
import { isIP } from "node:net";
import { hostname } from "node:os";
import { type BrokerConfig, readListeners } from "@samsa/metadata/configuration";
import { isLoopback } from "../http-security/open-listener.ts";

const anyAddress: ReadonlySet<string> = new Set(["", "::"]);

export function isWildcardAddress(host: string): boolean {
  return anyAddress.has(host);
}

/** Returns an address at which this machine itself reaches a server at `host`, which may stand for all addresses. */
export function locallyReachableHost(host: string): string {
  return isAnyAddress(host) ? "localhost" : host;
}

/** Like `locallyReachableHost`, but without a name, which may also resolve to an address where another program listens. */
export function locallyReachableAddress(host: string): string {
  return isAnyAddress(host) ? "127.0.0.1" : host;
}

/**
 * Returns an address at which other machines reach a server at `host`. They would reject the machine's name if the
 * certificate lacks it, so the node's advertised host replaces it then.
 */
export async function resolveAdvertisedHost(host: string, nodeHost?: string, certificatePem?: string): Promise<string> {
  if (!isAnyAddress(host)) return host;
  const name = await canonicalHostName(hostname());
  if (nodeHost === undefined || certificatePem === undefined) return name;
  const certificate = new X509Certificate(certificatePem);
  const isCertified = (each: string) =>
    !isLoopback(each) && (isIP(each) === 0 ? certificate.checkHost(each) : certificate.checkIP(each));
  return [name, nodeHost].find(isCertified) ?? name;
}

function isAnyAddress(host: string): boolean {
  return isWildcardAddress(host) || host === "0.0.0.0";
}

/** Looks the name up only if it is needed, because a slow DNS server would delay the start. */
export async function resolveMachineName(config: BrokerConfig): Promise<string> {
  const { advertisedBroker, advertisedController } = readListeners(config);
  const isNeeded = [...advertisedBroker, ...advertisedController].some(({ host }) => isWildcardAddress(host));
  return isNeeded ? canonicalHostName(hostname()) : "";
}

/**
 * Returns the same name as Java: the result of a reverse lookup of the address of `name`, or the address itself if that
 * result does not resolve back to it. If `name` cannot be resolved, Java fails; this function returns `name` instead,
 * which other machines may be able to resolve.
 */
export async function canonicalHostName(name: string, names = { lookup, lookupService }): Promise<string> {
  let address: string;
  try {
    ({ address } = await names.lookup(name, { order: "ipv4first" }));
  } catch {
    return name;
  }
  try {
    const { hostname: fullName } = await names.lookupService(address, 0);
    const addresses = await names.lookup(fullName, { all: true });
    if (addresses.some((each) => each.address === address)) return fullName;
  } catch {
    // The reverse lookup has failed.
  }
  return address;
}

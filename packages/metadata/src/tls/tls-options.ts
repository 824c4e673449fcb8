/** TLS options from `ssl.*`, for a listener and for the connections that a node or client opens. */
import { type FileSystem, splitCommaList, type TlsListenerOptions, type TlsOptions, type TlsVersion } from "@samsa/env";
import type { BrokerConfig } from "../configuration/broker-config.ts";
import { ConfigurationError } from "../configuration/configuration-error.ts";
import { openSslCipherName } from "./cipher-suites.ts";
import { readTlsKeysAndCertificates, type TlsSettingLookup } from "./tls-material.ts";

const versions: readonly TlsVersion[] = ["TLSv1.2", "TLSv1.3"];
type ClientAuth = TlsListenerOptions["clientAuth"];

/** The settings of one listener: `listener.name.<listener>.ssl.*` overrides `ssl.*`. */
export function listenerTlsSettings(config: BrokerConfig, listener: string): TlsSettingLookup {
  const own = ownSettings(config, listener);
  return createTlsSettingLookup((key) => own(key) ?? config.texts.get(key));
}

function ownSettings(config: BrokerConfig, listener: string): TlsSettingLookup {
  const prefix = `listener.name.${listener.toLowerCase()}.`;
  return (key) => config.texts.get(prefix + key);
}

/** Trims the values. An empty value counts as not set, as in Kafka's own sample files. */
export function createTlsSettingLookup(textOf: (key: string) => string | undefined): TlsSettingLookup {
  return (key) => {
    const text = textOf(key)?.trim();
    return text === "" && key !== "ssl.endpoint.identification.algorithm" ? undefined : text;
  };
}

/** Throws `ConfigurationError`. */
export async function loadListenerTlsOptions(
  files: Pick<FileSystem, "readWhole">,
  config: BrokerConfig,
  { name: listener, securityProtocol }: { readonly name: string; readonly securityProtocol: string },
): Promise<TlsListenerOptions> {
  const settings = listenerTlsSettings(config, listener);
  const { own, ca } = await readTlsKeysAndCertificates(files, settings);
  if (own === undefined)
    throw new ConfigurationError(
      `Listener ${listener} uses TLS but has no certificate: set ssl.keystore.location, or ssl.keystore.key and ssl.keystore.certificate.chain`,
    );
  // As in Kafka, clients that use SASL only need a certificate if the listener's own setting requires it.
  const text = securityProtocol === "SASL_SSL" ? createTlsSettingLookup(ownSettings(config, listener)) : settings;
  const clientAuth = clientAuthOf(text("ssl.client.auth") ?? "none");
  return { ...own, ca, clientAuth, ...protocolOptions(settings) };
}

/** Throws `ConfigurationError`. */
export async function loadClientTlsOptions(
  files: Pick<FileSystem, "readWhole">,
  settings: TlsSettingLookup,
): Promise<TlsOptions> {
  const { own, ca } = await readTlsKeysAndCertificates(files, settings);
  const algorithm = settings("ssl.endpoint.identification.algorithm") ?? "https";
  if (algorithm !== "" && algorithm.toLowerCase() !== "https")
    throw new ConfigurationError(
      `ssl.endpoint.identification.algorithm=${algorithm} is not supported; expected https or an empty value`,
    );
  return { ...own, ...(ca === undefined ? {} : { ca }), checksHost: algorithm !== "", ...protocolOptions(settings) };
}

function clientAuthOf(text: string): ClientAuth {
  const clientAuth = (["none", "requested", "required"] as const).find((each) => each === text.toLowerCase());
  if (clientAuth !== undefined) return clientAuth;
  throw new ConfigurationError(`ssl.client.auth=${text} is not valid; valid values are none, requested and required`);
}

function protocolOptions(settings: TlsSettingLookup): Pick<TlsOptions, "ciphers" | "minVersion" | "maxVersion"> {
  const enabled = splitCommaList(settings("ssl.enabled.protocols") ?? versions.join());
  const unknown = enabled.find((name) => !versions.some((version) => version === name));
  if (unknown !== undefined)
    throw new ConfigurationError(`ssl.enabled.protocols: ${unknown} is not supported; expected ${versions.join(", ")}`);
  const [minVersion, maxVersion = minVersion] = versions.filter((version) => enabled.includes(version));
  const suites = splitCommaList(settings("ssl.cipher.suites") ?? "");
  const ciphers = suites.map((name) => {
    const cipher = openSslCipherName(name);
    if (cipher === undefined) throw new ConfigurationError(`ssl.cipher.suites: unknown cipher suite ${name}`);
    return cipher;
  });
  return {
    ...(ciphers.length === 0 ? {} : { ciphers: ciphers.join(":") }),
    ...(minVersion === undefined ? {} : { minVersion, maxVersion }),
  };
}

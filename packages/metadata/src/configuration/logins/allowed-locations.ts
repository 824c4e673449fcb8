/**
 * The allowed sources of OAUTHBEARER tokens and of the keys that verify them. As in Kafka, a node or command connects
 * only to URLs that its operator has allowed, since the configuration may come from another party.
 */
import { ConfigurationError } from "../configuration-error.ts";

/** Returns the value of a key as written, or undefined if it is not set. */
export type ConfigLookup = (key: string) => string | undefined;

const allowedUrlsKey = "org.apache.kafka.sasl.oauthbearer.allowed.urls";

/** Kafka reads these as Java system properties. Here they may also be in the configuration. */
export const allowedUrlKeys: readonly string[] = [
  allowedUrlsKey,
  // Allows files; no supported setting refers to one yet.
  "org.apache.kafka.sasl.oauthbearer.allowed.files",
];

const protocols = ["http:", "https:", "file:"];

/**
 * Like `textOf`, but the allowed URLs always come from the configuration at startup: a user who can change the settings
 * of a running node must not be able to send it to any URL.
 */
export function withStaticAllowedUrls(textOf: ConfigLookup, fixed: ReadonlyMap<string, string>): ConfigLookup {
  return (key) => (allowedUrlKeys.includes(key) ? fixed.get(key) : textOf(key));
}

/**
 * Returns the URL in this key. Throws `ConfigurationError`, which does not contain the URL, since that may include a
 * password.
 */
export function readAllowedUrl(textOf: ConfigLookup, key: string): string {
  const url = textOf(key)?.trim() ?? "";
  if (url === "") throw new ConfigurationError(`${key} is not set, but OAUTHBEARER requires it`);
  if (!protocols.includes(URL.parse(url)?.protocol ?? ""))
    throw new ConfigurationError(`${key} must start with https://, http:// or file://`);
  const allowed = (textOf(allowedUrlsKey) ?? "").split(",").map((each) => each.trim());
  if (!allowed.includes(url))
    throw new ConfigurationError(
      `${key} is not an allowed address: add it to ${allowedUrlsKey}, in the configuration or with -D in KAFKA_OPTS`,
    );
  return url;
}

/** Reads KAFKA_OPTS: options for a JVM, some of which configure the files and URLs for logins. */
import { allowedUrlKeys } from "@samsa/metadata/configuration";

/** Returns the value of `-DNAME=VALUE`; undefined if it is not set. */
export function javaSystemProperty(javaOptions: string, name: string): string | undefined {
  const pairs = [...javaOptions.matchAll(/(?:^|\s)-D([^\s=]+)==?(?:"([^"]*)"|(\S*))/g)];
  const [, , quoted, plain] = pairs.findLast(([, key]) => key === name) ?? [];
  return quoted ?? plain;
}

/** Adds the allowed URLs for tokens and keys, unless the settings contain them. */
export function withAllowedOAuthUrls(
  settings: ReadonlyMap<string, string>,
  javaOptions = "",
): ReadonlyMap<string, string> {
  const pairs = allowedUrlKeys.map((key) => [key, javaSystemProperty(javaOptions, key)] as const);
  const defined = pairs.filter((pair): pair is [string, string] => pair[1] !== undefined);
  return new Map([...defined, ...settings]);
}

/** What AWS's configuration files say about S3. The library is large, so this file is loaded at the first request. */
// biome-ignore lint/style/noRestrictedImports: the library reads the profile that names this file in the same way
import { readFile } from "node:fs/promises";
import { messageOf, ObjectStoreError } from "@samsa/env";
import { getHomeDir, loadSharedConfigFiles } from "@smithy/core/config";

export interface AwsProfile {
  readonly region?: string | undefined;
  readonly endpoint?: string | undefined;
  readonly isPathStyle?: boolean | undefined;
  readonly caBundlePath?: string | undefined;
}

/** A missing file or profile has no settings. Rejects with `ObjectStoreError`. */
export async function readAwsProfile(variable: (name: string) => string | undefined): Promise<AwsProfile> {
  const [filepath, configFilepath] = [variable("AWS_SHARED_CREDENTIALS_FILE"), variable("AWS_CONFIG_FILE")];
  const { configFile, credentialsFile } = await loadSharedConfigFiles({
    ...(filepath !== undefined && { filepath }),
    ...(configFilepath !== undefined && { configFilepath }),
  });
  const name = variable("AWS_PROFILE") ?? "default";
  const profile = { ...configFile[name], ...credentialsFile[name] };
  const services = profile.services === undefined ? {} : configFile[`services.${profile.services}`];
  // Without the endpoint, the requests for a private store would go to AWS.
  if (services === undefined)
    throw new ObjectStoreError(
      "refused",
      `the AWS profile ${name} names [services ${profile.services}], which is missing`,
    );
  const ignoresEndpoint = variable("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS") ?? profile.ignore_configured_endpoint_urls;
  // The last one is the form of AWS's first plug-in for endpoints, which many vendors still document.
  const endpoint = services["s3.endpoint_url"] ?? profile.endpoint_url ?? profile["s3.endpoint_url"];
  const style = profile["s3.addressing_style"];
  return {
    region: profile.region,
    endpoint: ignoresEndpoint?.toLowerCase() === "true" ? undefined : endpoint,
    isPathStyle: style === "path" || style === "virtual" ? style === "path" : undefined,
    caBundlePath: profile.ca_bundle,
  };
}

/** Rejects with `ObjectStoreError`. */
export function readCaBundle(path: string): Promise<Buffer> {
  return readFile(path.replace(/^~(?=\/)/, getHomeDir)).catch((error: unknown) => {
    throw new ObjectStoreError(
      "refused",
      `the CA bundle of AWS_CA_BUNDLE or ca_bundle cannot be read: ${messageOf(error)}`,
    );
  });
}

/** The location of a bucket, from settings and from the environment. */
import { StartError } from "@samsa/commands/calling";
import type { S3Place } from "./s3-requests.ts";

/** Splits SCHEME://BUCKET/FOLDERS. Returns undefined for the path of a folder. */
export function storePlaceIn(
  text: string,
): { readonly scheme: string; readonly bucket: string; readonly folders: readonly string[] } | undefined {
  const scheme = /^([a-z][a-z0-9+.-]+):\/\//i.exec(text)?.[1]?.toLowerCase();
  if (scheme === undefined) return undefined;
  const [bucket = "", ...path] = text.slice(scheme.length + 3).split("/");
  return { scheme, bucket, folders: path.filter((part) => part !== "") };
}

/** The address and the credentials may also be in the variables that AWS's tools read. */
export function s3PlaceOf(
  text: (key: string) => string | undefined,
  environment: Readonly<Record<string, string | undefined>>,
): S3Place {
  const bucket = text("storage.s3.bucket.name");
  if (bucket === undefined) throw new StartError("rsm.config.storage.s3.bucket.name is missing.");
  // An empty variable counts as not set, as in AWS's tools.
  const variable = (name: string): string | undefined => environment[name]?.trim() || undefined;
  const endpoint = text("storage.s3.endpoint.url") ?? variable("AWS_ENDPOINT_URL_S3") ?? variable("AWS_ENDPOINT_URL");
  if (endpoint !== undefined && !/^https?:$/.test(URL.parse(endpoint)?.protocol ?? ""))
    throw new StartError(`${endpoint} is not a URL of an S3 server: it must begin with http:// or https://.`);
  const accessKeyId = text("storage.aws.access.key.id") ?? variable("AWS_ACCESS_KEY_ID");
  const secretAccessKey = text("storage.aws.secret.access.key") ?? variable("AWS_SECRET_ACCESS_KEY");
  const hasKeys = accessKeyId !== undefined && secretAccessKey !== undefined;
  // The token belongs to the key of the environment. Other keys may be for another server.
  const sessionToken = accessKeyId === variable("AWS_ACCESS_KEY_ID") ? variable("AWS_SESSION_TOKEN") : undefined;
  const isPathStyle = text("storage.s3.path.style.access.enabled");
  // Few servers but AWS's have a host name for each bucket, and its certificates do not cover names with more dots.
  const needsPath = endpoint !== undefined || bucket.includes(".");
  return {
    ...{ bucket, endpoint },
    region: text("storage.s3.region") ?? variable("AWS_REGION") ?? variable("AWS_DEFAULT_REGION") ?? "us-east-1",
    isPathStyle: isPathStyle === undefined ? needsPath : isPathStyle.toLowerCase() === "true",
    credentials: hasKeys
      ? { accessKeyId, secretAccessKey, sessionToken }
      : async () => (await import("./aws-credentials.ts")).findCredentials(),
  };
}

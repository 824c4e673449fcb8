/** The name and the password in the `authorization` header of HTTP Basic. */
import type { Credentials } from "./cluster-login.ts";

/** Returns undefined if the header contains no credentials. */
export function parseBasicCredentials(authorization: string): Credentials | undefined {
  const [scheme = "", encoded = ""] = authorization.split(" ");
  if (scheme.toLowerCase() !== "basic") return undefined;
  const text = Buffer.from(encoded, "base64").toString();
  const colon = text.indexOf(":");
  return colon < 1 ? undefined : { name: text.slice(0, colon), password: text.slice(colon + 1) };
}

/** Refuses requests that a listener does not serve, by their headers. */
import { apiKey, type RequestHeader } from "@samsa/protocol";
import type { RequestHandler } from "../handlers/handler.ts";

/** Returns why the request is not served here. ApiVersions handles every version itself. */
export function unsupportedRequestReason(
  handler: RequestHandler | undefined,
  header: RequestHeader,
  listenerName: string,
): string | undefined {
  const { apiVersion } = header;
  if (handler === undefined) {
    return `a request of API key ${header.apiKey}, which is not supported on listener ${listenerName}`;
  }
  if (header.apiKey === apiKey.API_VERSIONS) return undefined;
  if (apiVersion >= handler.lowestVersion && apiVersion <= handler.highestVersion) return undefined;
  return `a ${handler.name} request of version ${apiVersion}, which is not supported on listener ${listenerName}`;
}

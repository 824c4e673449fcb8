/** Forwards a request to another server of the same kind, with the credentials of its user. */
import type { IncomingHttpHeaders } from "node:http";
import { createRealWorld, type HttpResponse, messageOf, silentLogger, type TlsOptions } from "@samsa/env";
import { forwardedForHeader } from "./forwarded-for-header.ts";
import { isLoopback } from "./open-listener.ts";

export interface RequestToForward {
  readonly method: string;
  /** The path with its query. */
  readonly url: string;
  readonly headers: Pick<IncomingHttpHeaders, "authorization">;
}

export interface ForwardOptions {
  /** The trusted certificates; undefined for a server without HTTPS. */
  readonly tls: (() => TlsOptions) | undefined;
  readonly timeoutMs: number;
  /** If false, passwords are also sent unencrypted to other machines. */
  readonly hidesPasswords: boolean;
  readonly contentType: string;
  /** A request with this header is not forwarded again. */
  readonly forwardedHeader: string;
}

/** The user behind a request, for the other server. */
export interface ForwardedUser {
  /** The user's IP address, signed so that the brokers can verify it. */
  readonly forwardedFor?: string | undefined;
  /** The login, if it is not that of the request; empty if there is none. */
  readonly authorization?: string | undefined;
}

export interface ForwardedResponse {
  readonly status: number;
  readonly body: string;
  readonly headers: HttpResponse["headers"];
}

/** Enough for the settings and states of thousands of connectors. */
const responseBytesMax = 256 * 1024 * 1024;

/** The message states which server does not respond, or why it gets no password. */
export class ForwardingError extends Error {
  override readonly name = "ForwardingError";
}

/** `server`: the URL of the other server. Rejects with `ForwardingError`. */
export async function forwardRequest(
  { method, url, headers }: RequestToForward,
  body: string,
  server: string,
  { tls, timeoutMs, hidesPasswords, contentType, forwardedHeader }: ForwardOptions,
  { forwardedFor, authorization = headers.authorization }: ForwardedUser = {},
): Promise<ForwardedResponse> {
  const target = URL.parse(server + url);
  if (target === null || target.origin !== URL.parse(server)?.origin)
    throw new ForwardingError(`${server} is not a valid server URL.`);
  const isHttps = target.protocol === "https:";
  if (authorization && hidesPasswords && !isHttps && !isLoopback(target.hostname))
    throw new ForwardingError(`${server} does not use HTTPS, so passwords are not forwarded to it.`);
  try {
    const response = await createRealWorld({ logger: silentLogger }).http.request({
      method,
      url: target,
      body,
      responseBytesMax,
      headers: {
        "content-type": contentType,
        accept: contentType,
        [forwardedHeader]: "true",
        ...(authorization ? { authorization } : {}),
        ...(forwardedFor === undefined ? {} : { [forwardedForHeader]: forwardedFor }),
      },
      tls: { ca: tls?.().ca },
      timeoutMs: timeoutMs,
      pool: "process",
    });
    return { ...response, body: response.body.toString() };
  } catch (error) {
    const reason = messageOf(error);
    throw new ForwardingError(`${server} does not respond: ${reason}`);
  }
}

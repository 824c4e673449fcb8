/** Requests from another SQL server of the same service the rows that only that server has. */
import { createRealWorld, silentLogger, type TlsOptions } from "@samsa/env";
import type { QueryForwarder } from "@samsa/sql";
import { forwardedForHeader } from "../http-security/forwarded-for-header.ts";
import { readBodyLines } from "./body-lines.ts";
import { defaultSqlServerLimits } from "./limits.ts";
import { delimitedMediaType, jsonMediaType } from "./media-types.ts";

/** A server that does not respond in this time is considered dead, and the rows are obtained in another way. */
const responseTimeoutMs = 3000;

export interface QueryForwarderOptions {
  /** The `authorization` header of the original request, so that the other server knows the user. */
  readonly authorization?: string;
  /** The user's IP address, in a form that the brokers can verify. */
  readonly forwardedFor?: string | undefined;
  /** The trusted certificates, if the servers use HTTPS. */
  readonly tls?: (() => TlsOptions) | undefined;
}

/** An endpoint that is not one of Samsa's SQL servers returns no rows, which the caller treats as an error. */
export function createQueryForwarder({ authorization, forwardedFor, tls }: QueryForwarderOptions = {}): QueryForwarder {
  return async function* ({ endpoint, body, signal }) {
    const response = await createRealWorld({ logger: silentLogger }).http.stream({
      method: "POST",
      url: new URL(`${tls === undefined ? "http" : "https"}://${endpoint}/query-stream`),
      headers: {
        "content-type": jsonMediaType,
        accept: delimitedMediaType,
        ...(authorization === undefined ? {} : { authorization }),
        ...(forwardedFor === undefined ? {} : { [forwardedForHeader]: forwardedFor }),
      },
      body,
      tls: { ca: tls?.().ca },
      signal,
      timeoutMs: responseTimeoutMs,
      pool: "process",
    });
    for await (const line of readBodyLines(response.body, defaultSqlServerLimits.bodyBytesMax)) yield line.toString();
  };
}

/** Requests from another SQL server of the same service the rows that only that server has. */
import { type Clock, createRealWorld, silentLogger, type TlsOptions } from "@samsa/env";
import type { QueryForwarder } from "@samsa/sql";
import { forwardedForHeader } from "../http-security/forwarded-for-header.ts";
import { isLoopback } from "../http-security/open-listener.ts";
import { readBodyLines } from "./body-lines.ts";
import { defaultSqlServerLimits } from "./limits.ts";
import { delimitedMediaType, jsonMediaType } from "./media-types.ts";

/** A server that sends no line in this time is considered dead, and the rows are obtained in another way. */
const responseTimeoutMs = 3000;

export interface QueryForwarderOptions {
  /** The `authorization` header of the original request, so that the other server knows the user. */
  readonly authorization?: string;
  /** The user's IP address, in a form that the brokers can verify. */
  readonly forwardedFor?: string | undefined;
  /** The trusted certificates, if the servers use HTTPS. */
  readonly tls?: (() => TlsOptions) | undefined;
  readonly clock?: Pick<Clock, "setTimer">;
}

/** An endpoint that is not one of Samsa's SQL servers returns no rows, which the caller treats as an error. */
export function createQueryForwarder(options: QueryForwarderOptions = {}): QueryForwarder {
  const world = createRealWorld({ logger: silentLogger });
  const { authorization, forwardedFor, tls, clock = world.clock } = options;
  return async function* ({ endpoint, body, signal }) {
    const url = new URL(`${tls === undefined ? "http" : "https"}://${endpoint}/query-stream`);
    if (authorization && tls === undefined && !isLoopback(url.hostname))
      throw new Error(`This server does not use HTTPS, so passwords are not forwarded to ${endpoint}.`);
    signal.throwIfAborted();
    const ending = new AbortController();
    const abort = (): void => ending.abort(signal.reason);
    const timeOut = (): void =>
      ending.abort(Object.assign(new Error(`${endpoint} does not respond.`), { code: "ETIMEDOUT" }));
    const startTimer = () => clock.setTimer(responseTimeoutMs, timeOut);
    let timer = startTimer();
    signal.addEventListener("abort", abort);
    try {
      const response = await world.http.stream({
        method: "POST",
        url,
        headers: {
          "content-type": jsonMediaType,
          accept: delimitedMediaType,
          ...(authorization === undefined ? {} : { authorization }),
          ...(forwardedFor === undefined ? {} : { [forwardedForHeader]: forwardedFor }),
        },
        body,
        tls: { ca: tls?.().ca },
        signal: ending.signal,
        pool: "process",
      });
      for await (const line of readBodyLines(response.body, defaultSqlServerLimits.bodyBytesMax)) {
        // The caller's time does not count, since it waits for its own client.
        timer.cancel();
        yield line.toString();
        timer = startTimer();
      }
    } finally {
      timer.cancel();
      signal.removeEventListener("abort", abort);
    }
  };
}

/** All streamed responses, with limits on their number. */
import type { FastifyReply, FastifyRequest } from "fastify";
import type { SqlServerLimits } from "./limits.ts";
import { RequestRefused } from "./request-refused.ts";
import { resolvesWithin } from "./resolves-within.ts";
import { StreamingResponse } from "./streaming-response.ts";

export class StreamingResponses {
  readonly #limits: SqlServerLimits;
  readonly #running = new Set<StreamingResponse>();
  readonly #perConnection = new WeakMap<object, number>();

  constructor(limits: SqlServerLimits) {
    this.#limits = limits;
  }

  /** Throws a 429 if there are too many. */
  open({ raw }: FastifyRequest, reply: FastifyReply): StreamingResponse {
    const { runningMax, runningPerConnectionMax } = this.#limits;
    const connection = connectionOf(raw);
    const open = this.#perConnection.get(connection) ?? 0;
    if (open >= runningPerConnectionMax) throw tooMany(`This connection has ${open}`);
    if (this.#running.size >= runningMax) throw tooMany(`This server has ${runningMax}`);
    this.#perConnection.set(connection, open + 1);
    const response = new StreamingResponse(reply.raw, this.#limits);
    this.#running.add(response);
    void response.ended.then(() => {
      this.#running.delete(response);
      this.#perConnection.set(connection, (this.#perConnection.get(connection) ?? 1) - 1);
    });
    return response;
  }

  /** Resolves when the clients have been notified, or after a timeout. */
  async stopAll(reason: string): Promise<void> {
    for (const response of this.#running) response.stop(reason);
    await resolvesWithin(this.#limits.drainMs, Promise.all(Array.from(this.#running, ({ ended }) => ended)));
  }
}

/** Requests of one HTTP/2 connection have different socket objects, which are only proxies. */
function connectionOf(request: FastifyRequest["raw"]): object {
  const { stream } = request as { readonly stream?: { readonly session?: object } };
  return stream?.session ?? request.socket;
}

function tooMany(who: string): RequestRefused {
  return new RequestRefused(429, `${who} running queries and inserts, which is the limit. End one of them first.`);
}

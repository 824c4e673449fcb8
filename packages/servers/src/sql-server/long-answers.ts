/** All streamed responses, with limits on their number. */
import type { FastifyReply, FastifyRequest } from "fastify";
import type { SqlServerLimits } from "./limits.ts";
import { LongAnswer } from "./long-answer.ts";
import { RequestRefused } from "./request-refused.ts";
import { within } from "./within.ts";

export class LongAnswers {
  readonly #limits: SqlServerLimits;
  readonly #running = new Set<LongAnswer>();
  readonly #perConnection = new WeakMap<object, number>();

  constructor(limits: SqlServerLimits) {
    this.#limits = limits;
  }

  /** Throws a 429 if there are too many. */
  open({ raw }: FastifyRequest, reply: FastifyReply): LongAnswer {
    const { runningMax, runningPerConnectionMax, slowClientMs } = this.#limits;
    const connection = connectionOf(raw);
    const open = this.#perConnection.get(connection) ?? 0;
    if (open >= runningPerConnectionMax) throw tooMany(`This connection has ${open}`);
    if (this.#running.size >= runningMax) throw tooMany(`This server has ${runningMax}`);
    this.#perConnection.set(connection, open + 1);
    const answer = new LongAnswer(reply.raw, slowClientMs);
    this.#running.add(answer);
    void answer.ended.then(() => {
      this.#running.delete(answer);
      this.#perConnection.set(connection, (this.#perConnection.get(connection) ?? 1) - 1);
    });
    return answer;
  }

  /** Resolves when the clients have been notified, or after a timeout. */
  async stopAll(reason: string): Promise<void> {
    for (const answer of this.#running) answer.stop(reason);
    await within(this.#limits.farewellMs, Promise.all(Array.from(this.#running, ({ ended }) => ended)));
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

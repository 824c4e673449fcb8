/**
 * Verifies that the endpoint to which writes are forwarded is a server, because they have the user's password.
 * Operators can write the status topic that names it. So the server also creates a transactional id with its endpoint,
 * which only servers may do.
 */

import type { Kafka } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { isPermanentRefusal } from "./fence-refusals.ts";

/** An owner registers its endpoint while it names itself in the status topic, so the id can appear a little later. */
const timeoutMs = 3000;
const retryMs = 100;
const renewAfterMs = 300_000;

export class OwnerRegistry {
  readonly #kafka: Kafka;
  readonly #idPrefix: string;
  /** Endpoints. */
  readonly #verified = new Set<string>();
  #registeredMs = Number.NEGATIVE_INFINITY;

  constructor(kafka: Kafka, idPrefix: string) {
    this.#kafka = kafka;
    this.#idPrefix = `${idPrefix}owner-`;
  }

  /** It is renewed, because transactional ids expire. If it fails, the other servers take over the writes. */
  register(endpoint: string): void {
    const nowMs = this.#kafka.cluster.world.clock.monotonicMs();
    if (nowMs - this.#registeredMs < renewAfterMs) return;
    this.#registeredMs = nowMs;
    const { transactions } = this.#kafka.admin();
    transactions.fence(this.#idPrefix + endpoint).catch(() => {});
  }

  /** Resolves to the reason if the endpoint is not known to be that of a server. */
  async verify(endpoint: string): Promise<Error | undefined> {
    const deadline = new Deadline(this.#kafka.cluster.world.clock, timeoutMs);
    while (!this.#verified.has(endpoint)) {
      const [found] = await this.#kafka.admin().transactions.describe([this.#idPrefix + endpoint], deadline.remaining);
      if (found === undefined) throw new Error("The transactional id was not described.");
      if (found.error === undefined) this.#verified.add(endpoint);
      else if (deadline.leftMs > 2 * retryMs && !isPermanentRefusal(found.error)) await deadline.sleep(retryMs);
      else return new Error(`It is not known as a server of this service: ${found.error.message}`);
    }
    return undefined;
  }
}

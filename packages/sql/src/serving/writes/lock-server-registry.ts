/**
 * Verifies that the lock server (the server to which other servers forward their locks and commits) is really a server
 * of this service, because forwarded requests have the user's password. The status topic names the lock server's
 * endpoint, but operators can write that topic too. So the lock server also creates a transactional id with its
 * endpoint in the name, which only servers may do.
 */

import type { Kafka } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { isPermanentRefusal } from "./fence-refusals.ts";

/** A server registers while it names itself in the status topic, so its id can appear a little later. */
const timeoutMs = 3000;
const retryMs = 100;
const renewAfterMs = 300_000;

export class LockServerRegistry {
  readonly #kafka: Kafka;
  readonly #idPrefix: string;
  /** The endpoints whose transactional ids were found. */
  readonly #verified = new Set<string>();
  #registeredMs = Number.NEGATIVE_INFINITY;

  constructor(kafka: Kafka, idPrefix: string) {
    this.#kafka = kafka;
    this.#idPrefix = `${idPrefix}owner-`;
  }

  /** Registers again after a while, because transactional ids expire. After a failure, other servers take over. */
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

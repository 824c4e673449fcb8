/**
 * A `TopicFence` that its holder has opened to all. Earlier holders stay fenced, and nobody can append with it. Its users
 * write transactions of their own, and settle their conflicts by the order of the log.
 *
 * The coordinator has that state with the epoch, as a transaction timeout that no holder uses. So the next
 * `TopicFence.acquire` ends it, also that of a release without shared fences.
 */
import type { Deadline } from "../cluster/deadline.ts";
import type { Kafka } from "../kafka.ts";

export const sharedFenceTimeoutMs = 9999;

export interface FenceEpoch {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** Returns undefined if nobody has acquired the fence, or its id has expired. */
export async function describeFence(
  kafka: Kafka,
  transactionalId: string,
  deadline: Deadline,
): Promise<(FenceEpoch & { readonly isShared: boolean }) | undefined> {
  const [found] = await kafka.admin().transactions.describe([transactionalId], deadline.remaining);
  if (found === undefined || found.error?.code === "TRANSACTIONAL_ID_NOT_FOUND") return undefined;
  if (found.error !== undefined) throw found.error;
  const { producerId, producerEpoch, timeoutMs } = found;
  return { transactionalId, producerId, producerEpoch, isShared: timeoutMs === sharedFenceTimeoutMs };
}

export function isSameEpoch(one: FenceEpoch, other: FenceEpoch | undefined): boolean {
  return one.producerId === other?.producerId && one.producerEpoch === other.producerEpoch;
}

export class SharedFence {
  readonly epoch: FenceEpoch;
  readonly #kafka: Kafka;
  #isLost = false;

  constructor(kafka: Kafka, epoch: FenceEpoch) {
    this.#kafka = kafka;
    this.epoch = epoch;
  }

  /** A user learns this only from `verify`. */
  get isLost(): boolean {
    return this.#isLost;
  }

  /**
   * For a transaction whose records are acknowledged: whether nobody has begun to acquire the fence. A later holder then
   * finds the transaction open, and can wait for its end.
   */
  async verify(deadline: Deadline): Promise<boolean> {
    if (!isSameEpoch(this.epoch, await describeFence(this.#kafka, this.epoch.transactionalId, deadline)))
      this.#isLost = true;
    return !this.#isLost;
  }
}

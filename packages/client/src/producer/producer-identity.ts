/**
 * The producer's id and epoch, by which brokers recognize duplicate batches. Without a transactional id, each partition
 * starts with this epoch and raises it by itself (`PartitionQueue`).
 */
import { initProducerIdRequest } from "@samsa/protocol/messages/init-producer-id-request";
import { initProducerIdResponse } from "@samsa/protocol/messages/init-producer-id-response";
import type { Cluster, RequestTarget } from "../cluster/cluster.ts";
import type { Deadline } from "../cluster/deadline.ts";
import { KafkaError } from "../kafka-error.ts";

const none = -1;
export const producerEpochMax = 32_767;
const api = { request: initProducerIdRequest, response: initProducerIdResponse, highestVersion: 5 };
/** In older versions (brokers before 2.5) the request has no field for the producer's current id and epoch. */
const namesProducerVersion = 3;

export interface ProducerIdentityOptions {
  readonly transactionalId: string | undefined;
  readonly transactionTimeoutMs: number;
}

export class ProducerIdentity {
  readonly #cluster: Cluster;
  readonly #options: ProducerIdentityOptions;
  producerId = none;
  producerEpoch = none;
  /** Changes with each epoch, because sequence numbers start again with it. */
  life = 0;
  #pendingRequest: Promise<void> | undefined;

  constructor(cluster: Cluster, options: ProducerIdentityOptions) {
    this.#cluster = cluster;
    this.#options = options;
  }

  get isTransactional(): boolean {
    return this.#options.transactionalId !== undefined;
  }

  get isKnown(): boolean {
    return this.producerId !== none;
  }

  /** Requests an id if there is none yet. Rejects if no broker provides one in time. */
  ready(deadline: Deadline): Promise<void> {
    if (this.isKnown) return Promise.resolve();
    this.#pendingRequest ??= this.begin(deadline).finally(() => {
      this.#pendingRequest = undefined;
    });
    return this.#pendingRequest;
  }

  /**
   * Requests a new epoch. The first time, this fences the previous producer with the transactional id, and aborts its
   * open transaction. Later the request has the current epoch, and is rejected if another producer has taken over
   * (KIP-360). `missedEpochs` indicates how often the coordinator has raised the epoch by itself.
   */
  async begin(deadline: Deadline, missedEpochs = 0): Promise<void> {
    const { transactionalId = null, transactionTimeoutMs } = this.#options;
    const target: RequestTarget = transactionalId === null ? "any" : { transactionalId };
    const { producerId } = this;
    const producerEpoch = this.producerEpoch + missedEpochs;
    const requested = missedEpochs > 0 ? { ...api, lowestVersion: namesProducerVersion } : api;
    const messageOf = (version: number) => ({
      transactionalId,
      transactionTimeoutMs: transactionalId === null ? 2 ** 31 - 1 : transactionTimeoutMs,
      ...(transactionalId !== null && version >= namesProducerVersion ? { producerId, producerEpoch } : {}),
    });
    const identity = await this.#cluster.persist(
      "requesting a producer id",
      deadline,
      async () => {
        const response = await this.#cluster.send(target, requested, messageOf, { deadline });
        if (response.errorCode !== 0)
          throw KafkaError.ofCode(response.errorCode, "InitProducerId", null, {
            "transactional id": `WRITE on the transactional id ${transactionalId}`,
          });
        return response;
      },
      target,
    );
    this.take(Number(identity.producerId), identity.producerEpoch);
  }

  take(producerId: number, producerEpoch: number): void {
    this.producerId = producerId;
    this.producerEpoch = producerEpoch;
    this.life++;
  }

  /** Drops the id, because its epochs are exhausted. The next batch that needs an id requests a new one. */
  forget(producerId: number): void {
    if (this.producerId === producerId) this.producerId = none;
  }
}

/**
 * One producer of the load, with five batches in flight on its own connection. After the node's death it retries the
 * pending batches unchanged if they have sequence numbers, and otherwise gives them up.
 */
import { openRawConnection, type RawConnection } from "@samsa/interop-tests/raw-connection";
import { errorByCode } from "@samsa/protocol";
import { produce } from "./calls.ts";
import { LedgerError, PartitionLedger, type SentBatch } from "./ledger.ts";
import type { Random } from "./random.ts";
import { type BatchMaker, batchOf } from "./records.ts";
import type { WatchedPartition } from "./walk.ts";

const inFlightMax = 5;

export interface LoadProducerOptions extends BatchMaker {
  readonly partition: WatchedPartition;
  readonly acks: 1 | -1;
  readonly recordsMax: number;
}

interface PendingBatch extends SentBatch {
  readonly bytes: Buffer;
}

export class LoadProducer {
  readonly options: LoadProducerOptions;
  readonly #random: Random;
  readonly #pending: PendingBatch[] = [];
  /** Pending batches that are retried before all others. */
  #repeated = 0;
  #next = 0;
  #onResponse: (() => void) | undefined;
  #failure: Error | undefined;

  constructor(options: LoadProducerOptions, random: Random) {
    this.options = options;
    this.#random = random;
    options.partition.ledger.addProducer(options.producer, { producerId: options.producerId });
  }

  /**
   * Resolves when the connection is gone, or with `onlyPending` when nothing is pending. Rejects after an
   * unexpected response.
   */
  async run(bootstrap: string, options: { readonly onlyPending?: boolean } = {}): Promise<void> {
    const connection = await openRawConnection(bootstrap).catch(() => undefined);
    if (connection === undefined) return;
    let isOver = false;
    void connection.closed.then(() => {
      isOver = true;
      this.#onResponse?.();
    });
    this.#repeated = this.#pending.length;
    const isStopping = options.onlyPending === true;
    for (const batch of this.#pending) this.#send(connection, batch);
    while (!isOver && this.#failure === undefined && !(isStopping && this.#pending.length === 0)) {
      if (!isStopping && this.#pending.length < inFlightMax) this.#send(connection, this.#make());
      else await new Promise<void>((resolve) => (this.#onResponse = resolve));
    }
    connection.close();
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** The node is gone. Returns the number of pending batches. */
  nodeEnded(): number {
    const count = this.#pending.length;
    const { producerId, producer, partition } = this.options;
    if (producerId === undefined && partition.ledger instanceof PartitionLedger) {
      this.#pending.length = 0;
      partition.ledger.gaveUp(producer);
    }
    return count;
  }

  #make(): PendingBatch {
    const count = 1 + this.#random.integer(this.options.recordsMax);
    const batch = { producer: this.options.producer, first: this.#next, count };
    const sent = { ...batch, bytes: batchOf(this.options, batch.first, count) };
    this.#next += count;
    this.#pending.push(sent);
    this.options.partition.ledger.sent(sent);
    return sent;
  }

  #send(connection: RawConnection, batch: PendingBatch): void {
    const { partition, acks } = this.options;
    produce(connection, partition, batch.bytes, acks)
      .then(({ errorCode, baseOffset }) => {
        const name = errorByCode(errorCode)?.name;
        const isRepeated = this.#repeated-- > 0;
        if (isRepeated && name === "OUT_OF_ORDER_SEQUENCE_NUMBER") partition.ledger.refusedAsRepeated(batch);
        else if (errorCode !== 0) throw new LedgerError(`${partition.ledger.name}: Produce: ${name}`);
        else partition.ledger.acknowledged(batch, baseOffset);
        this.#pending.shift();
      })
      .catch((error: unknown) => {
        // `run` notices that the connection has ended.
        if (error instanceof LedgerError) this.#failure ??= error;
      })
      .finally(() => this.#onResponse?.());
  }
}

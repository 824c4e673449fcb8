/**
 * The coordinators of one internal topic on this broker: one state machine for each partition that this broker leads.
 *
 * Invariants: a partition has a state machine exactly from `begin` to `end`; nothing here depends on the number of
 * brokers.
 */
import { type Clock, foregroundSliceMs, type Logger, type Random, TimeSlice } from "@samsa/env";
import type { MetadataImage } from "@samsa/metadata/image";
import { errorCode } from "@samsa/protocol";
import type { Compression } from "@samsa/protocol/records";
import type { CoordinatorLog } from "./coordinator-log.ts";
import type { CoordinatorOperation, RequestContext } from "./coordinator-operation.ts";
import { CoordinatorShard } from "./coordinator-shard.ts";
import type { CoordinatorServices, CoordinatorState, ProducerIdAndEpoch } from "./coordinator-state.ts";
import type { RecordSerde } from "./record-serde.ts";

export interface CoordinatorRuntimeOptions<State, Record> {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly serde: RecordSerde<Record>;
  readonly image: () => MetadataImage;
  /** The compression of new records. */
  readonly compression: () => Compression;
  /** The longest time that a response waits for records to be committed. */
  readonly commitTimeoutMs: () => number;
  /**
   * Whether a load waits until the records of earlier coordinators are committed. The end of a transaction must not be
   * lost after partitions have their markers. Offsets and members may be lost, so that groups continue to work with too
   * few replicas.
   */
  readonly needsCommittedLog: boolean;
  readonly createState: (services: CoordinatorServices<Record>, partition: number) => State;
}

export class CoordinatorRuntime<State extends CoordinatorState<Record>, Record> {
  readonly #options: CoordinatorRuntimeOptions<State, Record>;
  readonly #shards = new Map<number, CoordinatorShard<State, Record>>();
  readonly #slices: TimeSlice;

  constructor(options: CoordinatorRuntimeOptions<State, Record>) {
    this.#options = options;
    this.#slices = new TimeSlice(options.clock, foregroundSliceMs);
  }

  /** Called when this broker becomes the leader of the partition. */
  begin(partition: number, log: CoordinatorLog): void {
    this.end(partition);
    const { createState, ...options } = this.#options;
    const shard = new CoordinatorShard<State, Record>({
      ...options,
      log,
      slices: this.#slices,
      createState: (services) => createState(services, partition),
    });
    this.#shards.set(partition, shard);
  }

  /** Idempotent. */
  end(partition: number): void {
    this.#shards.get(partition)?.close();
    this.#shards.delete(partition);
  }

  close(): void {
    for (const partition of [...this.#shards.keys()]) this.end(partition);
  }

  /** Returns undefined if the topic does not exist. */
  run<Request, Response>(
    partition: number | undefined,
    operation: CoordinatorOperation<State, Record, Request, Response>,
    request: Request,
    context: RequestContext,
  ): Promise<Response> {
    const shard = partition === undefined ? undefined : this.#shards.get(partition);
    if (shard !== undefined) return shard.run(operation, request, context);
    return Promise.resolve(operation.refuse(request, errorCode.NOT_COORDINATOR, context));
  }

  /** Runs the operation on each partition that this broker leads; partitions that are still loading refuse it. */
  runAll<Request, Response>(
    operation: CoordinatorOperation<State, Record, Request, Response>,
    request: Request,
    context: RequestContext,
  ): Promise<Response[]> {
    return Promise.all(Array.from(this.#shards.values(), (shard) => shard.run(operation, request, context)));
  }

  /** Undefined unless this broker leads the partition and has loaded it. */
  stateOf(partition: number | undefined): State | undefined {
    return partition === undefined ? undefined : this.#shards.get(partition)?.state;
  }

  /** The states of all loaded partitions that this broker leads. */
  *states(): IterableIterator<State> {
    for (const { state } of this.#shards.values()) if (state !== undefined) yield state;
  }

  /**
   * Called when a transaction marker was written to the partition. Returns a function to call when the marker is
   * committed.
   */
  markerWritten(partition: number, producer: ProducerIdAndEpoch, isCommitted: boolean): () => void {
    return this.#shards.get(partition)?.markerWritten(producer, isCommitted) ?? (() => {});
  }

  metadataChanged(): void {
    for (const shard of this.#shards.values()) shard.metadataChanged();
  }
}

/**
 * Lets the next version of a replaced view take over the view's topic. In its first step, the next version computes all
 * its rows, compares them with the topic, and publishes only the rows that differ. The old version's state is not used,
 * because that state may be damaged, or may belong to a view in stages.
 *
 *     following the sources and the topic ─▶ caught up ─▶ waiting for the old writer's end ─▶ owning the topic
 *
 * The old version keeps writing, so the comparison takes several *rounds*. A task that restarts begins at `following`,
 * and keeps what it has compared. Invariant: nothing is sent to the topic before the stage `owning`.
 */

import assert from "node:assert";
import { Deadline } from "@samsa/client/internals";
import type { StoreContext, WholeTaskContext } from "@samsa/streams/internals";
import { LsmStore } from "../../../storage/stores/lsm/lsm-store.ts";
import type { OperatorStore } from "../../../storage/stores/operator-store.ts";
import type { Work } from "../../dataflow/operators/operator.ts";
import { encodeViewRecord } from "../view-records.ts";
import { type ComparedRecord, RowDifference } from "./row-difference.ts";
import { openSection, sections, sharedStoreName } from "./shared-store.ts";
import type { ViewDefinition, WholeCircuit } from "./whole-circuit.ts";

/** Where the old versions have stopped: the ends of the view's topic, and their last step. */
export interface Inheritance {
  readonly ends: readonly number[];
  readonly step: number;
  /** An epoch that contains all records that the old versions have read. */
  readonly epoch: number;
}

export interface HandoverHost {
  readonly queryId: string;
  /** Called before the first record of the sources is read. */
  begin(): Promise<void>;
  /** Yields the records of the view's topic, up to `ends` or else up to the last stable offsets. */
  readPublished(
    starts: readonly number[],
    ends: readonly number[] | undefined,
    signal: AbortSignal,
  ): AsyncIterable<readonly (ComparedRecord & { readonly partition: number; readonly offset: number })[]>;
  /** Resolves when no old version can write any more. Resolves with undefined if the switch cannot begin yet. */
  takeOver(signal: AbortSignal): Promise<Inheritance | undefined>;
}

type Stage =
  | { readonly name: "following" | "caught up" | "waiting" }
  | { readonly name: "owning"; readonly inheritance: Inheritance }
  | { readonly name: "failed"; readonly error: unknown };

type StoredHandover = readonly [topicId: string, positions: readonly number[], lastStep: number];

/** Sorts before the keys of `RowDifference`. */
const ownKey = "\0";
/** The view stands still during the takeover. So the takeover begins after a short round, or after `max` rounds. */
const rounds = { shortMs: 1000, max: 5 };
const readTimeoutMs = 30_000;

export class Handover {
  readonly #topic: string;
  readonly #host: HandoverHost;
  readonly #circuit: WholeCircuit;
  readonly #context: WholeTaskContext;
  readonly #store: OperatorStore;
  readonly #difference: RowDifference;
  readonly #closing = new AbortController();
  #stage: Stage = { name: "following" };
  #roundCount = 0;
  #roundStartMs: number;

  constructor(
    { target, format, log }: ViewDefinition,
    host: HandoverHost,
    circuit: WholeCircuit,
    context: WholeTaskContext,
  ) {
    assert(format !== undefined, "only a view with a topic hands it over");
    this.#topic = target.topic;
    this.#host = host;
    this.#circuit = circuit;
    this.#context = context;
    const section = openSection(context.store<StoreContext>(sharedStoreName), sections.handover);
    // A restart repeats the round of a load, whose results must not count twice.
    this.#store = new LsmStore(circuit.groupLoad?.wrapStorage(section) ?? section);
    this.#store.timestamp = circuit.timestamp;
    this.#difference = new RowDifference(this.#store, format);
    this.#roundStartMs = context.kafka.cluster.world.clock.monotonicMs();
    circuit.divert = (row, weight, timestamp) => {
      const record = encodeViewRecord(format, row, weight, log);
      if (record !== undefined) this.#difference.addComputed(record, timestamp);
    };
  }

  get isWaiting(): boolean {
    if (this.#stage.name === "failed") throw this.#stage.error;
    return this.#stage.name === "waiting";
  }

  get ownsTopic(): boolean {
    return this.#stage.name === "owning";
  }

  get firstEpoch(): number {
    return this.#stage.name === "owning" ? this.#stage.inheritance.epoch : 0;
  }

  /** Called when the sources are read up to a barrier. Returns true if the difference can be published at that barrier. */
  async catchUp(): Promise<boolean> {
    const stage = this.#stage;
    if (!(await this.#readTopic(stage.name === "owning" ? stage.inheritance : undefined))) return false;
    if (stage.name === "owning") return true;
    const nowMs = this.#context.kafka.cluster.world.clock.monotonicMs();
    if (++this.#roundCount >= rounds.max || nowMs - this.#roundStartMs < rounds.shortMs)
      this.#stage = { name: "caught up" };
    this.#roundStartMs = nowMs;
    return false;
  }

  /** Must be called after each flush of the circuit. */
  save(): Work {
    return this.#difference.save();
  }

  /** The old version is stopped only after the next version has proved that it can commit its result. */
  committed(): void {
    if (this.#stage.name !== "caught up") return;
    this.#stage = { name: "waiting" };
    void this.#host
      .takeOver(this.#closing.signal)
      .then(
        (inheritance): Stage => (inheritance ? { name: "owning", inheritance } : { name: "following" }),
        (error: unknown): Stage => ({ name: "failed", error }),
      )
      .then((stage) => {
        this.#stage = stage;
        this.#context.wake();
      });
  }

  /** Replaces `WholeCircuit.publish`. No key is needed to continue, because the rows that were sent are removed. */
  *publish(): Generator<void, string | undefined, undefined> {
    const { publishing } = this.#circuit;
    let [rows, bytes] = [0, 0];
    for (const record of this.#difference.take(this.#circuit.timestamp)) {
      if (record !== undefined) this.#context.send({ ...record, topic: this.#topic, partition: undefined });
      bytes += record?.value?.length ?? 0;
      if (++rows >= publishing.rowsMax || bytes > publishing.bytesMax) break;
      yield;
    }
    this.#store.save();
    return this.#store.size > 0 ? "" : undefined;
  }

  /** Returns the number of the old version's last step. */
  end(): number {
    this.#circuit.divert = undefined;
    return this.#stored[2];
  }

  close(): void {
    this.#closing.abort();
  }

  get #stored(): StoredHandover {
    return (this.#store.get(ownKey) ?? ["", [], 0]) as StoredHandover;
  }

  /** Reads what fits into one transaction. Returns true at the end. */
  async #readTopic(inheritance: Inheritance | undefined): Promise<boolean> {
    const { cluster } = this.#context.kafka;
    const { clock } = cluster.world;
    const deadline = new Deadline(clock, readTimeoutMs);
    const { id } = await cluster.topic(this.#topic, deadline);
    const [storedId, stored] = this.#stored;
    // A restored copy of the topic has other offsets.
    const positions = storedId === id ? [...stored] : [];
    const timeout = new AbortController();
    const timer = clock.setTimer(readTimeoutMs, () => timeout.abort());
    let [rows, bytes] = [0, 0];
    const { publishing } = this.#circuit;
    const isOver = (): boolean => rows >= publishing.rowsMax || bytes > publishing.bytesMax || timeout.signal.aborted;
    try {
      for await (const records of this.#host.readPublished([...positions], inheritance?.ends, timeout.signal)) {
        for (const record of records) {
          this.#difference.addPublished(record);
          positions[record.partition] = record.offset + 1;
          bytes += record.value?.length ?? 0;
        }
        rows += records.length;
        if (isOver()) break;
      }
    } finally {
      timer.cancel();
    }
    this.#store.write(ownKey, [
      id,
      Array.from(positions, (each) => each ?? 0),
      inheritance?.step ?? 0,
    ] satisfies StoredHandover);
    return !isOver();
  }
}

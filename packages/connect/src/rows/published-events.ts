/**
 * A snapshot of a table with the transform `outbox` reads the rows of old events again. This leaves out those that their
 * topic has. An event is known by its id, key and value together, because ids begin again after the reset of a database.
 */
import { hash } from "node:crypto";
import { type Kafka, KafkaError } from "@samsa/client";
import { readRange, readRanges } from "@samsa/client/internals";
import { createProblem, type RaiseProblem } from "@samsa/health/problems";
import type { OutgoingRecord } from "../tasks/interceptors.ts";
import { fieldDataAtPath } from "../transforms/structs.ts";

/** They take about 70 MB. */
const knownEventsMax = 1_000_000;
/** The events are forgotten when no snapshot has had a row for so long. */
const keptMs = 60_000;

type Part = string | Uint8Array | null | undefined;

export class PublishedEvents {
  readonly #kafka: Kafka;
  readonly #raise: RaiseProblem;
  readonly #readTopics = new Set<string>();
  readonly #known = new Set<string>();
  #keptUntilMs = 0;

  constructor(kafka: Kafka, raise: RaiseProblem) {
    this.#kafka = kafka;
    this.#raise = raise;
  }

  /** Call it between two transactions. */
  async without(records: readonly OutgoingRecord[]): Promise<OutgoingRecord[]> {
    const { clock } = this.#kafka.cluster.world;
    if (clock.monotonicMs() > this.#keptUntilMs) {
      this.#readTopics.clear();
      this.#known.clear();
    }
    if (!records.some(isOfSnapshot)) return [...records];
    const kept: OutgoingRecord[] = [];
    const earlier = new Set<string>();
    for (const record of records) {
      const event = fingerprintOfRecord(record);
      if (event !== undefined && isOfSnapshot(record)) {
        if (!this.#readTopics.has(record.topic)) await this.#read(record.topic);
        if (this.#known.has(event) || earlier.has(event)) continue;
      }
      if (event !== undefined) earlier.add(event);
      kept.push(record);
    }
    this.#keptUntilMs = clock.monotonicMs() + keptMs;
    return kept;
  }

  noteCommitted(records: readonly OutgoingRecord[]): void {
    for (const record of records) if (this.#readTopics.has(record.topic)) this.#add(fingerprintOfRecord(record));
  }

  /** Returns false if there is no room. */
  #add(event: string | undefined): boolean {
    if (this.#known.size >= knownEventsMax) return false;
    if (event !== undefined) this.#known.add(event);
    return true;
  }

  async #read(topic: string): Promise<void> {
    this.#readTopics.add(topic);
    const warn = (reason: string): void =>
      this.#raise(
        createProblem(
          "records-repeated",
          topic,
          `A snapshot can publish events of ${topic} again, with the same header id, because ${reason}.`,
        ),
      );
    try {
      for (const range of await readRanges(this.#kafka.admin(), topic))
        for await (const records of readRange(this.#kafka, range))
          for (const { headerList, key, value } of records)
            if (!this.#add(fingerprintOf(topic, idAmong(headerList), key, value)))
              return warn(`the outbox has published more than ${knownEventsMax} events`);
    } catch (error) {
      const code = KafkaError.is(error) ? error.code : undefined;
      if (code === "TOPIC_AUTHORIZATION_FAILED") warn("the worker may not read that topic");
      // The records of an impossible topic are refused in their turn.
      else if (code !== "INVALID_TOPIC_EXCEPTION") throw error;
    }
  }
}

const isOfSnapshot = ({ given }: OutgoingRecord): boolean =>
  given !== undefined && fieldDataAtPath(given.value, ["op"])?.value === "r";

const idAmong = (headers: readonly { readonly key: string; readonly value: Part }[]): Part =>
  headers.findLast(({ key }) => key === "id")?.value;

function fingerprintOfRecord({ topic, record: { headers, key, value } }: OutgoingRecord): string | undefined {
  return fingerprintOf(topic, Array.isArray(headers) ? idAmong(headers) : undefined, key, value);
}

/** Undefined for a record without an id. */
function fingerprintOf(topic: string, id: Part, key: Part, value: Part): string | undefined {
  if (id === undefined || id === null) return undefined;
  const parts = [topic, id, key, value].map((part) => Buffer.from(part ?? ""));
  const lengths = Buffer.from(`${parts.map(({ length }) => length)};`);
  return hash("sha256", Buffer.concat([lengths, ...parts]), "buffer").toString("latin1", 0, 16);
}

/**
 * Writes the rows of an outbox as events and jobs.
 *
 * Invariant: the records and the position after them are committed in one transaction. So the stored position says
 * which rows the log has, also in a restored backup.
 */
import type { Producer } from "@samsa/client";
import {
  headersOfJob,
  type OutboxHeaders,
  parseOutboxHeaders,
  recordOfAdd,
  recordOfCancel,
  retryHeaderBytes,
  withoutJobHeaders,
} from "@samsa/client/internals";
import type {
  OutboxDestination,
  OutboxMessage,
  OutboxPosition,
  OutboxScope,
  OutboxWriter,
} from "../../connector/rows/outbox.ts";
import type { StoredOffset } from "../../storage/offsets.ts";
import { findRejectedRecords, isRecordRejectedError } from "../refused-records.ts";
import { type RoutedRecord, recordSizeInBytes, sendRecords } from "../send-records.ts";
import type { TaskContext } from "../task-context.ts";
import { type ClusterTopics, findNameRefusal } from "./destination-names.ts";
import { OutboxDestinations } from "./destinations.ts";

const eventIdHeader = "samsa.event.id";

export interface TaskOutboxOptions extends ClusterTopics {
  /** The positions of all connectors, as read after the task's predecessor was fenced. */
  readonly stored: readonly StoredOffset[];
  readonly producer: Producer<Uint8Array | null, Uint8Array | null>;
  /** Runs the work between two transactions of the task. */
  readonly inTurn: (work: () => Promise<void>) => Promise<void>;
  readonly recordsOfNote: (note: StoredOffset) => readonly RoutedRecord[];
}

interface OutboxRecord extends RoutedRecord {
  readonly id: string;
}

export class TaskOutboxWriter implements OutboxWriter {
  position: OutboxPosition | undefined;
  readonly otherPositions: ReadonlyMap<string, OutboxPosition>;
  readonly #connector: string;
  readonly #options: TaskOutboxOptions;
  readonly #destinations: OutboxDestinations;

  constructor({ kafka, logger, connectorName }: TaskContext, options: TaskOutboxOptions) {
    this.#connector = connectorName;
    this.#options = options;
    this.#destinations = new OutboxDestinations(kafka, logger, options);
    const positions = new Map(
      options.stored.map(({ partition, offset }) => [
        String(partition.connector),
        { position: String(offset.position), id: String(offset.id) },
      ]),
    );
    this.position = positions.get(connectorName);
    positions.delete(connectorName);
    this.otherPositions = positions;
  }

  permits(destination: OutboxDestination, scope: OutboxScope): boolean {
    return findNameRefusal(destination, scope, this.#options) === undefined;
  }

  async commit(...[messages, { position, id }, { scope, keep }]: Parameters<OutboxWriter["commit"]>): Promise<void> {
    const { producer, inTurn, recordsOfNote } = this.#options;
    const note = { partition: { connector: this.#connector }, offset: { position, id } };
    const refusals = new Map<string, string>();
    let records = await this.#recordsOf(messages, scope, refusals);
    for (let isCommitted = false; !isCommitted;) {
      if (refusals.size > 0) await keep(refusals);
      await inTurn(async () => {
        try {
          await producer.transaction((transaction) => sendRecords(transaction, [...records, ...recordsOfNote(note)]));
          isCommitted = true;
        } catch (error) {
          const rejected = isRecordRejectedError(error) ? await findRejectedRecords(producer, records) : undefined;
          if (rejected === undefined || rejected.size === 0) throw error;
          for (const [record, { message }] of rejected) refusals.set(record.id, message);
          records = records.filter((record) => !rejected.has(record));
        }
      });
    }
    this.position = note.offset;
  }

  async #recordsOf(
    messages: readonly OutboxMessage[],
    scope: OutboxScope,
    refusals: Map<string, string>,
  ): Promise<OutboxRecord[]> {
    const records: OutboxRecord[] = [];
    const prepared = new Map<string, string | undefined>();
    for (const message of messages) {
      const column = parseOutboxHeaders(message.headers, message.topic);
      const needsScheduler = message.kind === "job" && typeof column !== "string" && column.scheduling !== undefined;
      const destination = `${message.kind} ${message.topic} ${needsScheduler}`;
      if (!prepared.has(destination))
        prepared.set(destination, await this.#destinations.prepare(message, scope, needsScheduler));
      const result =
        prepared.get(destination) ??
        message.refusal ??
        (typeof column === "string" ? column : await this.#recordOf(message, column));
      if (typeof result === "string") refusals.set(message.id, result);
      else records.push(result);
    }
    return records;
  }

  /** Returns the reason if the row is refused. */
  async #recordOf(message: OutboxMessage, column: OutboxHeaders): Promise<OutboxRecord | string> {
    const { id, kind } = message;
    if (kind !== "job" && column.scheduling !== undefined) return "Its headers have the options of a job.";
    const { topic, record } = routeRow(message, column);
    const bytes = recordSizeInBytes(record);
    const reserved = kind === "job" ? retryHeaderBytes : 0;
    const bytesMax = await this.#destinations.topics.exceededLimit(topic, bytes + reserved);
    if (bytesMax === undefined) return { id, topic, record };
    const room = reserved > 0 ? ` A job leaves ${reserved} of them for the headers of retries.` : "";
    return `It has ${bytes} bytes, and the topic has max.message.bytes=${bytesMax}.${room}`;
  }
}

function routeRow({ id, kind, topic, key, value, dueAtMs: at }: OutboxMessage, column: OutboxHeaders): RoutedRecord {
  const { scheduling } = column;
  const headers = withoutJobHeaders(column.headers).filter((header) => header.key !== eventIdHeader);
  if (kind !== "job")
    return { topic, record: { key, value, headers: [...headers, { key: eventIdHeader, value: id }] } };
  // A worker moves a job that is not due to the queue's topic for delayed jobs.
  if (scheduling === undefined)
    return {
      topic,
      record: { key, value, headers: headersOfJob({ id, key, value, headers, at, attempt: 1, error: undefined }) },
    };
  const event =
    scheduling.cancel !== undefined
      ? recordOfCancel(topic, scheduling.cancel)
      : recordOfAdd(topic, { id: scheduling.id ?? id, at, value, headers }, scheduling);
  return {
    topic: event.topic,
    record: {
      partition: event.partition,
      key: Buffer.from(event.key),
      value: event.value === null ? null : value,
      headers: event.headers,
    },
  };
}

/**
 * The test bed of this package: a state machine on an in-memory log, in virtual time, and transcripts that run on it.
 *
 * A transcript is a text with one command per line, each followed by its indented results. Commands:
 * - `NAME LABEL {…}` sends a request; omitted fields have their defaults, and `NAME/3` sends it in version 3;
 * - `pass MS` lets time pass;
 * - `restart` ends the leadership and starts a new one on the same log;
 * - `fail-write` makes the next write fail;
 * - `marker {…}` ends a transaction;
 * - `topics {"orders":2}` replaces all topics, with their numbers of partitions.
 *
 * A response appears under the command that caused it, which may be a later one. `$LABEL` stands for the member id in
 * the response to LABEL. Tests can add their own commands. With `SAMSA_RECORD=1` a test records the actual results.
 */
import assert from "node:assert";
import type { Logger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { emptyMetadataImage, MetadataDelta, type MetadataImage } from "@samsa/metadata/image";
import { decodeMessage, encodeMessage, errorByCode, errorCode, type MessageCodec } from "@samsa/protocol";
import { buildControlBatch, compression, forEachRecord, recordBatch } from "@samsa/protocol/records";
import type { AppendProgressListener, CoordinatorLog } from "./coordinator-log.ts";
import type { CoordinatorOperation, RequestContext } from "./coordinator-operation.ts";
import { CoordinatorRuntime } from "./coordinator-runtime.ts";
import type { CoordinatorServices, CoordinatorState, ProducerIdAndEpoch } from "./coordinator-state.ts";
import type { RecordSerde } from "./record-serde.ts";

const partition = 0;
const eventsMax = 1_000_000;
/** Long enough to complete everything in progress, but shorter than any timer in a test. */
const settleMs = 0.5;
const topicIdLength = 22;
const broker = 1;

const ledPartition = {
  replicas: [broker],
  isr: [broker],
  removingReplicas: [],
  addingReplicas: [],
  leader: broker,
  leaderRecoveryState: 0,
  leaderEpoch: 0,
  partitionEpoch: 0,
  directories: [],
  eligibleLeaderReplicas: null,
  lastKnownElr: null,
};

/** An in-memory partition. Appends are written at the end of the turn. */
export class MemoryCoordinatorLog implements CoordinatorLog {
  readonly startOffset = 0;
  endOffset = 0;
  batchBytesMax = 1_048_588;
  readonly batches: Buffer[] = [];
  /** The error code for the next write. */
  failing: number | undefined;
  /** Whether no other replica is in sync, so that nothing is committed. */
  isAlone = false;
  refusal: number = errorCode.NONE;
  readonly #later: (task: () => void) => void;

  constructor(later: (task: () => void) => void) {
    this.#later = later;
  }

  async read(offset: number): Promise<Buffer> {
    return Buffer.concat(this.batches.filter((batch) => recordBatch.lastOffset(batch, 0) >= offset));
  }

  whenWritten(): Promise<void> {
    return new Promise((resolve) => this.#later(resolve));
  }

  whenCommitted(): Promise<void> {
    return this.isAlone ? new Promise(() => {}) : Promise.resolve();
  }

  append(batch: Buffer, progress: AppendProgressListener): void {
    const error = this.failing ?? errorCode.NONE;
    this.#later(() => {
      // Appends after a failed write must fail too, so the error is only cleared now.
      this.failing = undefined;
      if (error === errorCode.NONE) this.add(batch);
      progress.written(error);
      if (error === errorCode.NONE && !this.isAlone) progress.committed();
    });
  }

  add(batch: Buffer): void {
    recordBatch.setBaseOffset(batch, 0, this.endOffset);
    this.endOffset = recordBatch.lastOffset(batch, 0) + 1;
    this.batches.push(batch);
  }
}

/** An operation with the codec of its request, so that transcripts can omit fields. */
export interface TranscriptOperation<State, Record> {
  // The table's operations have different request types.
  readonly operation: CoordinatorOperation<State, Record, never, unknown>;
  readonly request: MessageCodec<unknown>;
  /** Defaults to the codec's highest version. */
  readonly version?: number;
}

/** A request that involves several operations. */
export interface TranscriptRequest {
  readonly send: (request: never, context: RequestContext) => Promise<unknown>;
  readonly request: MessageCodec<unknown>;
  /** Defaults to the codec's highest version. */
  readonly version?: number;
}

export interface TestBedOptions<State, Record> {
  readonly serde: RecordSerde<Record>;
  readonly createState: (services: CoordinatorServices<Record>) => State;
  readonly needsCommittedLog?: boolean;
  readonly operations: { readonly [name: string]: TranscriptOperation<State, Record> | TranscriptRequest };
  /** Returns the metadata apart from the transcript's topics. */
  readonly image?: () => MetadataImage;
  /** Commands that change something outside the coordinator; the argument is the parsed JSON after the command. */
  readonly commands?: { readonly [name: string]: (argument: never) => void };
}

export class CoordinatorTestBed<State extends CoordinatorState<Record>, Record> {
  readonly simulation = createSimulation({ seed: 1 });
  readonly log: MemoryCoordinatorLog;
  /** The logged errors, with their fields. */
  readonly errors: { readonly message: string; readonly [field: string]: unknown }[] = [];
  readonly runtime: CoordinatorRuntime<State, Record>;
  readonly #options: TestBedOptions<State, Record>;
  readonly #outcomes: string[] = [];
  /** Label → member id. */
  readonly #memberIds = new Map<string, string>();
  #image: MetadataImage | undefined;
  #batchesPrinted = 0;

  constructor(options: TestBedOptions<State, Record>) {
    this.#options = options;
    const { clock, random, logger } = this.simulation.world("broker");
    const error: Logger["error"] = (message, fields) => void this.errors.push({ message, ...fields });
    this.log = new MemoryCoordinatorLog((task) => clock.defer(task));
    this.runtime = new CoordinatorRuntime<State, Record>({
      clock,
      random,
      logger: { ...logger, error },
      serde: options.serde,
      image: () => this.#image ?? options.image?.() ?? emptyMetadataImage,
      compression: () => compression.NONE,
      commitTimeoutMs: () => 5000,
      needsCommittedLog: options.needsCommittedLog ?? false,
      createState: options.createState,
    });
    this.runtime.begin(partition, this.log);
  }

  /** Lets everything in progress complete, and then `ms` pass. */
  async pass(ms = 0): Promise<void> {
    await this.simulation.run({ forMs: ms + settleMs, eventsMax });
  }

  restart(): void {
    this.runtime.begin(partition, this.log);
  }

  run<Request, Response>(
    operation: CoordinatorOperation<State, Record, Request, Response>,
    request: Request,
    context: Partial<RequestContext> = {},
  ): Promise<Response> {
    const whole = { apiVersion: 0, clientId: "client", clientHost: "/127.0.0.1", ...context };
    return this.runtime.run(partition, operation, request, whole);
  }

  /** Replaces all topics; the values are the numbers of partitions. A topic's id is its name, padded with A's. */
  setTopics(topics: Readonly<{ [name: string]: number }>): void {
    const base = this.#options.image?.() ?? emptyMetadataImage;
    const delta = new MetadataDelta(base);
    for (const [name, partitionCount] of Object.entries(topics)) {
      const topicId = name.padEnd(topicIdLength, "A");
      delta.replay({ type: "TopicRecord", version: 0, message: { name, topicId, hasDefaultReplicas: false } });
      for (let partitionId = 0; partitionId < partitionCount; partitionId++) {
        delta.replay({ type: "PartitionRecord", version: 0, message: { ...ledPartition, topicId, partitionId } });
      }
    }
    this.#image = delta.apply(base.provenance);
    this.runtime.metadataChanged();
  }

  /** Adds a result from outside the coordinator to the current command's output. */
  note(outcome: string): void {
    this.#outcomes.push(`  ${outcome}`);
  }

  /** Runs the transcript, and returns it with the actual results. */
  async play(transcript: string): Promise<string> {
    await this.pass();
    const played: string[] = [];
    for (const line of transcript.split("\n").filter((each) => !each.startsWith("  "))) {
      played.push(line);
      if (line !== "" && !line.startsWith("#")) await this.#do(line);
      played.push(...this.#takeOutcomes().map((outcome) => this.#withLabels(outcome)));
    }
    return played.join("\n");
  }

  async #do(line: string): Promise<void> {
    const [command = "", ...words] = line.split(" ");
    if (command === "pass") return this.pass(Number(words[0]));
    if (command === "restart") this.restart();
    else if (command === "fail-write") this.log.failing = errorCode.KAFKA_STORAGE_ERROR;
    else if (command === "topics") this.setTopics(JSON.parse(words.join(" ")));
    else if (command === "marker") this.#marker(JSON.parse(words.join(" ")));
    else if (this.#options.commands?.[command]) this.#options.commands[command](JSON.parse(words.join(" ")) as never);
    else this.#send(command, words);
    await this.pass();
  }

  #marker({ isCommitted, ...producer }: ProducerIdAndEpoch & { isCommitted: boolean }): void {
    const type = isCommitted ? "COMMIT" : "ABORT";
    const records = [{ type, message: { coordinatorEpoch: 0 } }] as const;
    this.log.add(buildControlBatch({ records, timestamp: 0, isTransactional: true, ...producer }));
    this.runtime.markerWritten(partition, producer, isCommitted)();
  }

  #send(name: string, [label = "", ...words]: readonly string[]): void {
    const [api = "", requested] = name.split("/");
    const found = this.#options.operations[api];
    assert(found !== undefined, `no such command: ${name}`);
    const { request: codec } = found;
    const version = requested === undefined ? (found.version ?? codec.highestVersion) : Number(requested);
    const json = words.join(" ").replace(/\$(\w+)/g, (text, known: string) => this.#memberIds.get(known) ?? text);
    const given = json === "" ? {} : JSON.parse(json, asBytes);
    const request = decodeMessage(codec, version, encodeMessage(codec, version, given)) as never;
    const context = { apiVersion: version, clientId: label, clientHost: "/127.0.0.1" };
    const response = "send" in found ? found.send(request, context) : this.run(found.operation, request, context);
    void response.then((response) => {
      const memberId = (response as { readonly memberId?: string } | undefined)?.memberId;
      if (memberId) this.#memberIds.set(label, memberId);
      this.#outcomes.push(`  ${label} ${JSON.stringify(response, asText)}`);
    });
  }

  #takeOutcomes(): string[] {
    const records = this.log.batches.slice(this.#batchesPrinted).flatMap((batch) => this.#recordsOf(batch));
    this.#batchesPrinted = this.log.batches.length;
    return [...records, ...this.#outcomes.splice(0)];
  }

  #withLabels(outcome: string): string {
    let text = outcome;
    for (const [label, memberId] of this.#memberIds) text = text.replaceAll(memberId, `$${label}`);
    return text;
  }

  #recordsOf(batch: Buffer): string[] {
    const lines: string[] = [];
    const producer = recordBatch.isTransactional(batch, 0) ? ` of producer ${recordBatch.producerId(batch, 0)}` : "";
    forEachRecord(batch, 0, { decompressedBytesMax: this.log.batchBytesMax }, ({ key, value }) => {
      const isControl = recordBatch.isControl(batch, 0);
      const record = isControl ? undefined : this.#options.serde.decode(key, value);
      lines.push(`  log${producer}: ${isControl ? "marker" : JSON.stringify(record, asText)}`);
    });
    return lines;
  }
}

const bytesPrefix = "bytes:";

/** Formats error codes as names, and bytes as prefixed text or, if not printable, as hexadecimal. */
function asText(key: string, value: unknown): unknown {
  if (key === "errorCode" && typeof value === "number") return errorByCode(value).name;
  const bytes = bufferOf(value);
  if (bytes === undefined) return typeof value === "bigint" ? `${value}` : value;
  const text = bytes.toString("latin1");
  return /^[\x20-\x7e]*$/.test(text) ? `${bytesPrefix}${text}` : `hex:${bytes.toString("hex")}`;
}

/** JSON.stringify calls Buffer's toJSON before the replacer gets the value. */
function bufferOf(value: unknown): Buffer | undefined {
  const isBuffer = typeof value === "object" && value !== null && "type" in value && value.type === "Buffer";
  return isBuffer && "data" in value ? Buffer.from(value.data as number[]) : undefined;
}

function asBytes(_key: string, value: unknown): unknown {
  if (typeof value !== "string") return value;
  if (value.startsWith(bytesPrefix)) return Buffer.from(value.slice(bytesPrefix.length));
  return value.startsWith("hex:") ? Buffer.from(value.slice("hex:".length), "hex") : value;
}

/** `samsa remote-storage recover`: brings topics back from remote storage alone, or lists those that can be. */
import { type Admin, type Kafka, KafkaError } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { errorCode } from "@samsa/protocol";
import { recoverTopicsRequest } from "@samsa/protocol/messages/recover-topics-request";
import {
  type RecoverTopicsResponse,
  type RecoverTopicsResponseRecoveredTopic,
  recoverTopicsResponse,
} from "@samsa/protocol/messages/recover-topics-response";
import { StartError } from "../calling/start-error.ts";
import { type ClusterOptions, withAdmin } from "../cluster-command/connection.ts";
import { printResult } from "../terminal/output.ts";
import { formatTimestamp, readableSize } from "../terminal/readable.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { isSchemaAuthorizationError, recoverSchemas, schemaRestoreError } from "./recover-schemas.ts";

export interface RecoverTopicsOptions extends ClusterOptions {
  readonly all?: true;
  readonly withoutSchemas?: true;
}

/** The pause between two lines about the progress. */
const progressMs = 5000;
const retryMs = 100;
const presentText = "the topic already exists in this cluster";
const api = { request: recoverTopicsRequest, response: recoverTopicsResponse };
const states = ["recoverable", "waiting", "recovering", "recovered", "refused", "present"] as const;

interface StoredPartition {
  readonly partition: number;
  readonly startOffset: number;
  /** The offset after the last record in the store. */
  readonly endOffset: number;
  readonly sizeInBytes: number;
  /** The newest timestamp of its last segment; -1 if there is none. */
  readonly upToMs: number;
}

interface StoredTopic {
  readonly topic: string;
  readonly id: string;
  readonly state: (typeof states)[number];
  /** Why the topic is refused. */
  readonly error: string | null;
  /** Whether the settings and the number of partitions are in the store. */
  readonly hasSettings: boolean;
  readonly segments: number;
  readonly segmentsDamaged: number;
  /** Transactions that were aborted because their outcome is not in the store. */
  readonly unknownTransactions: readonly { readonly partition: number; readonly firstOffset: number }[];
  readonly records: number;
  readonly sizeInBytes: number;
  readonly upToMs: number;
  readonly partitions: readonly StoredPartition[];
}

/** Without names and `--all`, nothing is changed. */
export async function recoverTopics(
  terminal: Terminal,
  names: readonly string[],
  options: RecoverTopicsOptions,
): Promise<void> {
  if (options.all === true && names.length > 0) throw new StartError("--all and names of topics cannot be combined.");
  const validateOnly = options.all !== true && names.length === 0;
  await withAdmin(options, async (admin, kafka) => {
    const request = { topics: names.length === 0 ? null : [...names], validateOnly };
    let withSchemas: ReadonlySet<string> = new Set();
    if (!validateOnly && options.withoutSchemas !== true) {
      const listing = { ...request, validateOnly: true, includeSchemas: true };
      const { topics, schemas } = await repeat(terminal, kafka, listing, options).catch((error: unknown) => {
        throw isSchemaAuthorizationError(error) ? schemaRestoreError(error) : error;
      });
      const recoverable = topics.filter(({ state }) => states[state] === "recoverable");
      withSchemas = await recoverSchemas(terminal, kafka, { topics: recoverable, schemas });
    }
    const response = await repeat(terminal, kafka, request, options);
    const topics = response.topics.map(topicOf);
    const recovered = topics.filter(({ state }) => state === "recovered");
    const problems = await waitUntilReadable(
      admin,
      recovered,
      new Deadline(kafka.cluster.world.clock, options.timeout ?? 0),
    );
    printResult(terminal, options, topics, () => shown(topics, validateOnly));
    for (const { topic, state, error } of validateOnly ? [] : topics) {
      if (error !== null) terminal.writeError(`${topic}: ${error}.`);
      else if (state === "present" && options.all !== true) terminal.writeError(`${topic}: ${presentText}.`);
    }
    for (const message of new Set(problems)) terminal.writeError(message);
    for (const remark of remarksOn(recovered, withSchemas)) terminal.writeMessage(remark);
  });
}

/** Resolves when the leaders know the segments, with the errors of the partitions that cannot be read. */
async function waitUntilReadable(admin: Admin, topics: readonly StoredTopic[], deadline: Deadline): Promise<string[]> {
  if (topics.length === 0) return [];
  const all = topics.flatMap(({ topic, partitions }) => partitions.map(({ partition }) => ({ topic, partition })));
  for (;;) {
    const errors = (await admin.records.offsets(all, "earliest")).flatMap(({ error }) => error ?? []);
    // The controller has created the topics, but a broker may not know them yet.
    if (deadline.isOver || errors.every(({ code }) => code !== "UNKNOWN_TOPIC_OR_PARTITION"))
      return errors.map(({ message }) => message);
    await deadline.sleep(retryMs);
  }
}

/** Polls the same broker until no recovery is in progress, and shows the progress. */
async function repeat(
  terminal: Terminal,
  kafka: Kafka,
  request: { readonly topics: string[] | null; readonly validateOnly: boolean; readonly includeSchemas?: boolean },
  { timeout = 0 }: ClusterOptions,
): Promise<RecoverTopicsResponse> {
  const { cluster } = kafka;
  const broker = await brokerWithRemoteStorage(kafka, timeout);
  const { clock } = cluster.world;
  let shownMs = Number.NEGATIVE_INFINITY;
  for (;;) {
    const deadline = new Deadline(clock, timeout);
    const response = await cluster.persist(
      "recovering topics",
      deadline,
      () => cluster.send({ broker }, api, () => request, { deadline }),
      { broker },
    );
    if (response.errorCode !== errorCode.NONE)
      throw KafkaError.ofCode(response.errorCode, "recovering topics", response.errorMessage);
    const isInProgress = ({ state }: { readonly state: number }) =>
      states[state] === "waiting" || states[state] === "recovering";
    if (!response.isReading && !response.topics.some(isInProgress)) return response;
    if (clock.monotonicMs() - shownMs < progressMs) continue;
    terminal.writeMessage(progressOf(response));
    shownMs = clock.monotonicMs();
  }
}

/** Only brokers with remote storage offer the request, and Apache Kafka's never do. */
async function brokerWithRemoteStorage(kafka: Kafka, timeout: number): Promise<number> {
  const { cluster } = kafka;
  const { brokers } = await kafka.admin().cluster.describe();
  const deadline = new Deadline(cluster.world.clock, timeout);
  for (const { id } of brokers) {
    const connection = await cluster.connection({ broker: id }, deadline);
    if (connection.offers(api)) return id;
  }
  throw new StartError(
    "No broker of this cluster can recover topics: it needs Samsa with remote storage (samsa start --remote-storage).",
  );
}

function progressOf({ isReading, objectsRead, topics }: RecoverTopicsResponse): string {
  if (isReading) return `Searching remote storage: ${objectsRead} objects so far`;
  const done = topics.filter(({ state }) => states[state] === "recovered").length;
  const active = topics
    .filter(({ state }) => states[state] === "recovering")
    .map(({ name, segmentsRead, segmentCount }) => `${name} (${segmentsRead} of ${segmentCount} segments)`);
  return `${done} of ${topics.length} topics recovered; now ${active.join(", ") || "the next one"}`;
}

function topicOf(topic: RecoverTopicsResponseRecoveredTopic): StoredTopic {
  const partitions = topic.partitions.map(({ partitionIndex, startOffset, endOffset, sizeInBytes, maxTimestamp }) => ({
    partition: partitionIndex,
    startOffset: Number(startOffset),
    endOffset: Number(endOffset),
    sizeInBytes: Number(sizeInBytes),
    upToMs: Number(maxTimestamp),
  }));
  return {
    topic: topic.name,
    id: topic.topicId,
    state: states[topic.state] ?? "refused",
    error: topic.errorMessage,
    hasSettings: topic.hasSettings,
    segments: topic.segmentCount,
    segmentsDamaged: topic.segmentsDamaged,
    unknownTransactions: topic.unknownTransactions.map(({ partitionIndex, firstOffset }) => ({
      partition: partitionIndex,
      firstOffset: Number(firstOffset),
    })),
    records: partitions.reduce((sum, { startOffset, endOffset }) => sum + endOffset - startOffset, 0),
    sizeInBytes: partitions.reduce((sum, each) => sum + each.sizeInBytes, 0),
    upToMs: Math.max(-1, ...partitions.map(({ upToMs }) => upToMs)),
    partitions,
  };
}

function shown(topics: readonly StoredTopic[], validateOnly: boolean): string {
  if (topics.length === 0) return "There are no topics in remote storage.\n";
  const rows = formatTable(topics, {
    TOPIC: ({ topic }) => topic,
    PARTITIONS: ({ partitions }) => partitions.length || "-",
    RECORDS: ({ records, partitions }) => (partitions.length === 0 ? "-" : records),
    SIZE: ({ sizeInBytes, partitions }) => (partitions.length === 0 ? "-" : readableSize(sizeInBytes)),
    "UP TO": ({ upToMs }) => formatTimestamp(upToMs),
    STATE: ({ state, error }) => {
      if (state === "present") return presentText;
      return validateOnly && error !== null ? error : state;
    },
  });
  const isAnyRecoverable = topics.some(({ state }) => state === "recoverable");
  return isAnyRecoverable ? `${rows}\nTo recover topics: samsa remote-storage recover NAME…, or --all\n` : rows;
}

function remarksOn(recovered: readonly StoredTopic[], withSchemas: ReadonlySet<string>): string[] {
  const remarks: string[] = [];
  for (const { topic, hasSettings, segmentsDamaged, unknownTransactions, partitions } of recovered) {
    for (const { partition, firstOffset } of unknownTransactions)
      remarks.push(
        `${topic}-${partition}: the transaction that begins at offset ${firstOffset} is aborted, because its outcome is not in remote storage. It may have been committed; only read_uncommitted consumers get its records.`,
      );
    if (segmentsDamaged > 0)
      remarks.push(`${topic}: ${segmentsDamaged} segments without a valid manifest are missing.`);
    if (!hasSettings)
      remarks.push(
        `${topic}: its settings are not in remote storage. It has ${partitions.length} partitions and keeps all records; samsa topics alter changes that.`,
      );
  }
  const withoutSchemas = recovered.map(({ topic }) => topic).filter((topic) => !withSchemas.has(topic));
  if (withoutSchemas.length > 0)
    remarks.push(
      `No schemas were restored for ${withoutSchemas.join(", ")}. If their records have schemas, restore these with their old ids from a copy of the registry's topic before any other is registered: otherwise the records are decoded with wrong schemas.`,
    );
  if (recovered.length > 0)
    remarks.push(
      "These are not recovered: records that were not copied yet, topics without remote storage, ACLs, users, quotas, dynamic settings of brokers, connectors with their offsets, SQL statements and the state of streams applications.",
      "The offsets of consumer groups are not in remote storage. To continue at a time: samsa groups reset-offsets GROUP --topic TOPIC --to-datetime TIME --execute",
    );
  return remarks;
}

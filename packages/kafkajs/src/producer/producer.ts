/** The producer of kafkajs. It has one producer of the client for transactions, and one for all other sends. */
import type { Kafka as Client } from "@samsa/client";
import { KafkaJSError } from "../api/errors.ts";
import type { ProducerEvents } from "../api/events.ts";
import type { Producer, ProducerBatch, ProducerConfig, Sender, Transaction } from "../api/producer.ts";
import { checkArgument, parseIntegerOption } from "../common/arguments.ts";
import type { InstrumentationEmitter } from "../common/events.ts";
import type { TransactionalCommitListeners } from "../common/offsets.ts";
import { retryBackoffMs, retryBudgetMs } from "../common/retries.ts";
import type { KafkaJSCluster } from "../connection/kafkajs-cluster.ts";
import type { ClientSession } from "../connection/session.ts";
import { Partitioners } from "./partitioners.ts";
import { groupMessagesByTopic, resolveBatchSettings } from "./records.ts";
import { SendQueue } from "./send-queue.ts";
import { beginTransaction } from "./transaction.ts";

export interface ProducerDependencies {
  readonly config: ProducerConfig;
  readonly session: ClientSession;
  /** Tracers read it. */
  readonly cluster: KafkaJSCluster;
  readonly events: InstrumentationEmitter;
  readonly commits: TransactionalCommitListeners;
}

/** Wraps the function through which all messages go, for tracers that rewrite a file of the package. */
type SendWrapper = (sendBatch: Sender["sendBatch"]) => Sender["sendBatch"];

/** Tracers replace the methods of the result, and call them without `this`. */
export function createProducer(parts: ProducerDependencies, wrap: SendWrapper = (sendBatch) => sendBatch): Producer {
  const { config, session, events, commits } = parts;
  const { retry } = session;
  const idempotent = Boolean(config.idempotent);
  checkArgument(!idempotent || retry.retries >= 1, "an idempotent producer requires retry.retries of at least 1");
  const logger = session.settings.logger.namespace("Producer");
  const queueOf = sendQueues(parts);
  let state: "connected" | "disconnecting" | "disconnected" = "disconnected";
  let plain: SendQueue | undefined;
  let transactional: SendQueue | undefined;
  let current: Pick<Transaction, "isActive"> | undefined;
  let disconnecting: Promise<void> | undefined;

  const senderOf = (queue: () => SendQueue | undefined, isIdempotent: boolean): Sender => {
    const sendBatch = wrap(async (batch: ProducerBatch) => {
      const byTopic = groupMessagesByTopic(batch);
      const settings = resolveBatchSettings(batch, isIdempotent);
      checkArgument(state !== "disconnecting", "the producer is disconnecting");
      const target = queue();
      // Programs compare this text to decide whether they connect again.
      if (state === "disconnected" || target === undefined) throw new KafkaJSError("The producer is disconnected");
      return target.send(byTopic, settings);
    });
    return {
      sendBatch,
      send: async ({ topic, messages, ...options }) => sendBatch({ ...options, topicMessages: [{ topic, messages }] }),
    };
  };

  const disconnect = async (): Promise<void> => {
    state = "disconnecting";
    await Promise.all([plain?.settled(), transactional?.settled()]);
    await session.disconnect();
    plain = transactional = undefined;
    state = "disconnected";
    events.emit("DISCONNECT");
  };

  return {
    ...senderOf(() => plain, idempotent),
    async connect() {
      if (disconnecting !== undefined) await disconnecting;
      const client = await session.connect();
      checkArgument(disconnecting === undefined, "the producer is disconnecting");
      plain ??= queueOf(client, undefined);
      state = "connected";
      events.emit("CONNECT");
    },
    disconnect() {
      disconnecting ??= disconnect().finally(() => {
        disconnecting = undefined;
      });
      return disconnecting;
    },
    async transaction() {
      checkArgument(config.transactionalId, "transactions require the option transactionalId");
      checkArgument(
        current?.isActive() !== true,
        "the producer already has an open transaction; commit or abort it first",
      );
      current = { isActive: () => true };
      try {
        const client = await session.connect();
        transactional ??= queueOf(client, String(config.transactionalId));
        const queue = transactional;
        const transaction = await beginTransaction({ queue, sender: senderOf(() => queue, true), retry, commits });
        current = transaction;
        return transaction;
      } catch (error) {
        current = undefined;
        throw error;
      }
    },
    isIdempotent: () => idempotent,
    events: events.names as ProducerEvents,
    on: events.on,
    logger: () => logger,
  };
}

/** Validates the options, and returns a function that creates a queue with a producer of the client. */
function sendQueues({
  config,
  session,
}: ProducerDependencies): (client: Client, transactionalId: string | undefined) => SendQueue {
  const { retry } = session;
  const partitioner = (config.createPartitioner ?? Partitioners.DefaultPartitioner)();
  checkArgument(typeof partitioner === "function", "createPartitioner must return a function");
  const transactionTimeoutMs = parseIntegerOption(config.transactionTimeout, "transactionTimeout", 60_000);
  const requestsPerBrokerMax = parseIntegerOption(
    config.maxInFlightRequests,
    "maxInFlightRequests",
    Number.POSITIVE_INFINITY,
  );
  const retryDelayMs = (retries: number) => (retries < retry.retries ? retryBackoffMs(retry, retries) : undefined);
  // This ends the sends that are never tried, because their partition has no leader.
  const deliveryTimeoutMs = retryBudgetMs(retry) + 2 * session.timeoutMs;
  return (client, transactionalId) => {
    const idempotent = transactionalId !== undefined || Boolean(config.idempotent);
    const producer = client.limitedProducer<never, never>(
      {
        idempotent,
        deliveryTimeoutMs,
        ...(transactionalId !== undefined && { transactionalId, transactionTimeoutMs }),
      },
      { retryDelayMs, requestsPerBrokerMax, ...(!idempotent && { batchesPerPartitionMax: 1 }) },
    );
    return new SendQueue({ session, cluster: client.cluster, producer, partitioner });
  };
}

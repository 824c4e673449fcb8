/**
 * Passes one batch to `eachMessage` or `eachBatch`, and commits it.
 *
 * Invariant: an offset is resolved only when its handler has returned, or when the handler has resolved it.
 */

import { errorCode } from "@samsa/protocol";
import type { Logger } from "../api/basics.ts";
import type { EachBatchHandler, EachMessageHandler } from "../api/consumer.ts";
import { KafkaJSError } from "../api/errors.ts";
import type { EventsOfConsumer } from "../api/events.ts";
import { parseOffset } from "../common/arguments.ts";
import type { InstrumentationEmitter } from "../common/events.ts";
import { protocolError } from "../common/translated-errors.ts";
import type { ClientSession } from "../connection/session.ts";
import { FetchedBatch } from "./batch.ts";
import type { ConsumerRunSettings } from "./consumer-settings.ts";
import type { AssignedPartition, GroupGeneration } from "./generation.ts";
import type { HeartbeatWaiters } from "./heartbeats.ts";
import type { HandlerProgress } from "./hung-handlers.ts";

export interface BatchHandlerContext {
  readonly session: ClientSession;
  readonly run: ConsumerRunSettings;
  readonly events: InstrumentationEmitter<EventsOfConsumer>;
  readonly logger: Logger;
  readonly heartbeats: HeartbeatWaiters;
  readonly progress: HandlerProgress;
  readonly generation: GroupGeneration;
  /**
   * Undefined until the batch has ended, and then the current generation. Programs that work in the background keep
   * the functions of a batch, even through rebalances.
   */
  readonly laterGeneration: () => GroupGeneration | undefined;
  readonly partition: AssignedPartition;
  readonly isRunning: () => boolean;
  /** Whether a `seek` waits for the end of the batch. */
  readonly isStale: () => boolean;
  readonly pause: () => () => void;
}

export async function runBatchHandler(context: BatchHandlerContext): Promise<void> {
  const { run, events, generation, partition } = context;
  const batch = new FetchedBatch(partition, context.session.retry);
  const startedMs = performance.now();
  const summary = {
    topic: batch.topic,
    partition: batch.partition,
    highWatermark: batch.highWatermark,
    offsetLag: batch.offsetLag(),
    offsetLagLow: batch.offsetLagLow(),
    batchSize: batch.messages.length,
    firstOffset: batch.firstOffset(),
    lastOffset: batch.lastOffset(),
  };
  events.emit("START_BATCH_PROCESS", () => ({ ...summary }));
  if (summary.batchSize === 0) {
    // It has only transaction markers and aborted records.
    partition.resolved = Number(summary.lastOffset) + 1;
    if (generation.isCommitDue(performance.now())) await generation.autoCommit();
  } else if (run.eachMessage !== undefined) await handleMessages(context, batch, run.eachMessage);
  else if (run.eachBatch !== undefined) await handleWhole(context, batch, run.eachBatch);
  events.emit("END_BATCH_PROCESS", () => ({ ...summary, duration: Math.round(performance.now() - startedMs) }));
  if (summary.batchSize > 0) await generation.autoCommit();
}

async function handleMessages(
  context: BatchHandlerContext,
  batch: FetchedBatch,
  eachMessage: EachMessageHandler,
): Promise<void> {
  const { generation, partition: state, heartbeats, pause, isRunning, isStale } = context;
  const { topic, partition } = batch;
  const heartbeat = () => checkMembership(context);
  for (const message of batch.messages) {
    if (state.isPaused || state.isRevoked || !isRunning() || isStale()) return;
    // Handlers may change the message.
    const { offset } = message;
    try {
      await eachMessage({ topic, partition, message, heartbeat, pause });
    } catch (error) {
      await reportFailure(context, "eachMessage", offset, error);
      throw error;
    }
    state.resolved = Number(offset) + 1;
    const nowMs = performance.now();
    context.progress.aliveMs = nowMs;
    if (heartbeats.isOverdue(nowMs)) await heartbeats.next();
    if (context.run.autoCommit && generation.isCommitDue(nowMs)) await generation.autoCommit();
  }
}

async function handleWhole(
  context: BatchHandlerContext,
  batch: FetchedBatch,
  eachBatch: EachBatchHandler,
): Promise<void> {
  const { partition, pause, isRunning, isStale } = context;
  const generation = () => context.laterGeneration() ?? context.generation;
  const lastMessageOffset = Number(batch.messages.at(-1)?.offset);
  const endOffset = Number(batch.lastOffset()) + 1;
  try {
    await eachBatch({
      batch,
      resolveOffset(given) {
        const offset = parseOffset(given, -1);
        context.progress.aliveMs = performance.now();
        // The last message stands for the transaction markers after it.
        const next = offset === lastMessageOffset ? endOffset : offset + 1;
        generation().partition(partition)?.resolve(next);
      },
      heartbeat: () => checkMembership(context),
      pause,
      async commitOffsetsIfNecessary(offsets) {
        if (offsets || generation().isCommitDue(performance.now())) await generation().commit(offsets?.topics);
      },
      uncommittedOffsets: () => ({ topics: generation().uncommitted() }),
      isRunning,
      isStale,
    });
  } catch (error) {
    await reportFailure(context, "eachBatch", batch.firstOffset(), error);
    throw error;
  }
  if (context.run.resolvesBatches) partition.resolved = endOffset;
}

/** This is the `heartbeat` of handlers. Its rejection ends a long batch when the group rebalances. */
async function checkMembership(context: BatchHandlerContext): Promise<void> {
  const { heartbeats, generation, laterGeneration, progress } = context;
  if (laterGeneration() !== undefined) return;
  progress.aliveMs = performance.now();
  if (heartbeats.isOverdue(performance.now())) await heartbeats.next();
  if (generation.state === "lost")
    throw protocolError(errorCode.UNKNOWN_MEMBER_ID, "the member is no longer in its group");
  if (generation.state === "active") return;
  await generation.autoCommit();
  throw protocolError(errorCode.REBALANCE_IN_PROGRESS, "the group is rebalancing");
}

/** What was resolved before the error is committed. */
async function reportFailure(
  context: BatchHandlerContext,
  handler: string,
  offset: string,
  error: unknown,
): Promise<void> {
  const { topic, partition } = context.partition;
  if (!(error instanceof KafkaJSError))
    context.logger.error(`${handler} has failed`, { topic, partition, offset, stack: (error as Error)?.stack, error });
  await context.generation.autoCommit();
}

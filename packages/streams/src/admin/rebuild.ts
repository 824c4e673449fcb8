/**
 * Resets an application's offsets and deletes its state.
 *
 * Invariant: the group keeps its topology, so a rebuild that has failed can be repeated.
 */
import { type CallOptions, type Kafka, KafkaError } from "@samsa/client";
import { checkCall, Deadline, findMissingPermission } from "@samsa/client/internals";
import { messageOf, silentLogger } from "@samsa/env";
import { defaultStateDirectory } from "../application/options.ts";
import { functions } from "../generated/calls.ts";
import { removeDeadInstances } from "../group/dead-instances.ts";
import { fetchApplication, withoutHiddenTopics } from "./application-group.ts";
import { findLostRecords } from "./lost-records.ts";
import { findMovedKeys } from "./moved-keys.ts";
import { planRebuild } from "./plan-rebuild.ts";
import { type MarkedOffset, markOffsets } from "./rebuild-offsets.ts";
import type { RebuildPlan, RebuildStart } from "./rebuild-plan.ts";

/** The options of `rebuild`. */
export interface RebuildOptions extends CallOptions, RebuildStart {
  /** The client whose permissions apply. */
  readonly kafka: Kafka;
  /** The id that the application has in `run`. */
  readonly applicationId: string;
  /** Only returns the plan; false by default. */
  readonly dryRun?: boolean;
  /** Rebuilds although an input of a store has got more partitions; false by default. The program must repartition it. */
  readonly acceptMovedKeys?: boolean | undefined;
  /** Rebuilds although an input has deleted records, which the new stores will then lack; false by default. */
  readonly acceptLostRecords?: boolean | undefined;
  /**
   * The application's `stateDirectory`, if it is on this machine; `./samsa-streams` by default. A killed instance is
   * recognized there, so its session need not expire first.
   */
  readonly stateDirectory?: string | undefined;
}

const defaultTimeoutMs = 60_000;
const lookAgainMs = 50;

/**
 * Lets a stopped application compute everything again at its next start: resets its offsets, and deletes its stores and
 * internal topics. Its outputs keep their records. Rejects with NON_EMPTY_GROUP if an instance is running.
 * @example
 * const { outputs } = await rebuild({ applicationId: "shop", kafka });
 */
export async function rebuild(options: RebuildOptions): Promise<RebuildPlan> {
  checkCall(functions.rebuild, [options]);
  const { kafka, applicationId, fromMs, stateDirectory = defaultStateDirectory, timeoutMs, signal } = options;
  const { clock } = kafka.cluster.world;
  if (fromMs !== undefined && !(Number.isInteger(fromMs) && fromMs >= 0 && fromMs <= clock.nowMs()))
    throw new KafkaError("BAD_OPTION", "A rebuild starts at a time between 1970 and now, in whole milliseconds.");
  const deadline = new Deadline(clock, timeoutMs ?? defaultTimeoutMs, signal);
  const application = await withoutHiddenTopics(kafka, await fetchApplication(kafka, applicationId, deadline));
  const plan = await planRebuild(kafka, application, options, deadline);
  const moved = options.acceptMovedKeys === true ? [] : await findMovedKeys(kafka, application, plan, deadline);
  const lost = options.acceptLostRecords === true ? [] : await findLostRecords(kafka, application, plan, deadline);
  const refusals = [...moved, ...lost];
  if (options.dryRun === true) return { ...plan, warnings: [...plan.warnings, ...refusals] };
  if (refusals.length > 0) throw new KafkaError("BAD_OPTION", `${refusals.join(" ")} Nothing was changed.`);
  await checkPermissions(kafka, plan, deadline);
  if (plan.instances > 0) {
    const isExactlyOnce = application.description?.guarantee === "exactly-once";
    await removeDeadInstances(kafka, { applicationId, stateDirectory, isExactlyOnce, logger: silentLogger, deadline });
    await checkStopped(kafka, applicationId, deadline);
  }
  await apply(kafka, plan, await markOffsets(kafka, application, plan, deadline), deadline);
  return { ...plan, instances: 0 };
}

async function checkStopped(kafka: Kafka, applicationId: string, deadline: Deadline): Promise<void> {
  if ((await fetchApplication(kafka, applicationId, deadline)).instances === 0) return;
  throw new KafkaError(
    "NON_EMPTY_GROUP",
    `${applicationId} is running: stop all of its instances first. A killed one counts until its session expires, by default for 45 seconds.`,
  );
}

/** A refusal half-way would leave offsets and stores that do not belong together. */
async function checkPermissions(kafka: Kafka, plan: RebuildPlan, deadline: Deadline): Promise<void> {
  const missing = await findMissingPermission(kafka, [
    ...plan.inputs.map(({ topic: name }) => ({ name, operation: "READ" as const })),
    ...(await remainingTopics(kafka, plan, deadline)).map((name) => ({ name, operation: "DELETE" as const })),
  ]);
  if (missing === undefined) return;
  throw new KafkaError(
    "TOPIC_AUTHORIZATION_FAILED",
    `A rebuild needs ${missing.operation} on the topic ${missing.name}. Nothing was changed.`,
  );
}

/** The offsets come first, because the broker refuses them if an instance has started meanwhile. */
async function apply(
  kafka: Kafka,
  plan: RebuildPlan,
  offsets: readonly MarkedOffset[],
  deadline: Deadline,
): Promise<void> {
  const { applicationId } = plan;
  const { groups, topics } = kafka.admin();
  const outcomes = await groups.alterOffsets(applicationId, offsets, deadline.remaining);
  const refusals = outcomes.flatMap(({ error }) => error ?? []);
  if (refusals.length > 0 && refusals.length === outcomes.length) throw refusals[0];
  try {
    if (refusals.length > 0) throw refusals[0];
    const names = await remainingTopics(kafka, plan, deadline);
    for (const { error } of names.length === 0 ? [] : await topics.delete(names, deadline.remaining))
      if (error !== undefined && error.code !== "UNKNOWN_TOPIC_OR_PARTITION") throw error;
    do {
      deadline.throwIfEnded("deleting the internal topics");
      await deadline.sleep(lookAgainMs);
      await checkStopped(kafka, applicationId, deadline);
    } while ((await remainingTopics(kafka, plan, deadline)).length > 0);
  } catch (cause) {
    if (!KafkaError.is(cause)) throw cause;
    throw new KafkaError(
      cause.code,
      `The rebuild is incomplete, so ${applicationId} may count records twice until it is repeated: ${messageOf(cause)}`,
      { cause },
    );
  }
}

async function remainingTopics(kafka: Kafka, { deletedTopics }: RebuildPlan, deadline: Deadline): Promise<string[]> {
  const { topics } = await kafka.cluster.allTopics(deadline);
  return deletedTopics.filter((name) => topics.has(name));
}

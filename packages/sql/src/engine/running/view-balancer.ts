/**
 * Spreads the consistent views over the servers. Each view is its own group, whose one task stays with the member that
 * came first. So a server with more than its share leaves some groups until another member has their task.
 */
import type { Kafka } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { type Logger, messageOf, sleep } from "@samsa/env";
import { describeStreamsGroup } from "@samsa/streams/internals";
import type { RunningQuery } from "./running-query.ts";

export interface ViewBalancerOptions {
  readonly kafka: Kafka;
  readonly logger: Logger;
  readonly queries: ReadonlyMap<string, RunningQuery>;
  readonly hasEndpoint: boolean;
  readonly signal: AbortSignal;
}

const checkIntervalMs = 5000;
/** A short program with `openSql` must not get views, since each move needs a restore. */
const checksBeforeMove = 3;
/** Members learn of a free task with their next heartbeat. */
const takeoverMs = { poll: 500, max: 15_000 };

/** Resolves after the abort, and never rejects. */
export async function balanceViews(options: ViewBalancerOptions): Promise<void> {
  const { kafka, logger, signal } = options;
  for (let checks = 0; ; ) {
    await sleep(kafka.cluster.world.clock, checkIntervalMs, { signal });
    if (signal.aborted) return;
    try {
      const surplus = await findSurplus(options);
      checks = surplus.length === 0 ? 0 : checks + 1;
      if (checks < checksBeforeMove) continue;
      checks = 0;
      await Promise.all(surplus.map((running) => running.leaveUntil(() => awaitTakeover(running, options))));
    } catch (error) {
      logger.debug(`The views are not balanced: ${messageOf(error)}`);
    }
  }
}

/** The choice is random, because the group may give a view to another server that has too many. */
async function findSurplus(options: ViewBalancerOptions): Promise<RunningQuery[]> {
  const { kafka, queries, hasEndpoint } = options;
  const views = [...queries.values()].filter(
    ({ view, query, tableSet }) =>
      view !== undefined && tableSet === undefined && !query.replacement && !query.retirement,
  );
  const own = views.filter(({ view }) => view?.task !== undefined);
  const surplus: RunningQuery[] = [];
  while (own.length > 1) {
    const [running] = own.splice(kafka.cluster.world.random.integer(own.length), 1) as [RunningQuery];
    // Lookups cannot be forwarded to a member without an endpoint.
    const servers = (await membersOf(running, options)).filter(
      ({ userEndpoint }) => !hasEndpoint || userEndpoint !== null,
    );
    if (own.length < Math.ceil(views.length / servers.length)) break;
    surplus.push(running);
  }
  return surplus;
}

async function awaitTakeover(running: RunningQuery, options: ViewBalancerOptions): Promise<void> {
  const deadline = new Deadline(options.kafka.cluster.world.clock, takeoverMs.max, options.signal);
  while (!deadline.isOver) {
    await deadline.sleep(takeoverMs.poll);
    const members = await membersOf(running, options);
    const tasks = members.flatMap(({ assignment }) => assignment.activeTasks);
    if (members.length === 0 || tasks.some(({ subtopologyId }) => subtopologyId === "0")) return;
  }
}

type Members = NonNullable<Awaited<ReturnType<typeof describeStreamsGroup>>>["members"];

async function membersOf({ applicationId }: RunningQuery, { kafka, signal }: ViewBalancerOptions): Promise<Members> {
  const deadline = new Deadline(kafka.cluster.world.clock, checkIntervalMs, signal);
  return (await describeStreamsGroup(kafka, applicationId, deadline))?.members ?? [];
}

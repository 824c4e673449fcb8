/**
 * Spreads the consistent views over the servers. Each view has its own `streams` group, of which all servers are
 * members. The view's one task stays with the member that came first, so the first server would own all views. A server
 * with more than its share therefore leaves some groups until another member has taken their tasks.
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
  for (let checks = 0; ;) {
    await sleep(kafka.cluster.world.clock, checkIntervalMs, { signal });
    if (signal.aborted) return;
    try {
      await dropEmptyTasks(options);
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
  const { kafka, hasEndpoint } = options;
  const views = movableViewsOf(options);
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

/**
 * A group gives a free task to the member with the fewest tasks, and also counts the tasks of a view's sources, which
 * do nothing. A server with many such tasks would never get a view. So a server with too few views gives them up by
 * joining the group again.
 */
async function dropEmptyTasks(options: ViewBalancerOptions): Promise<void> {
  const views = movableViewsOf(options);
  const others = views.filter(({ view }) => view?.task === undefined);
  const hasTooFew = (servers: number): boolean => views.length - others.length < Math.floor(views.length / servers);
  // With two servers, a free task can only go to the other server.
  if (!hasTooFew(3)) return;
  for (const running of others) {
    const ownCount = (): number => (running.tasks.length === 0 && running.application?.tasks.length) || 0;
    if (ownCount() === 0) continue;
    const members = await membersOf(running, options);
    if (members.length < 3 || !hasTooFew(members.length)) return;
    const tasks = members.flatMap(({ assignment }) => assignment.activeTasks.flatMap(({ partitions }) => partitions));
    const isOverloaded = ownCount() > Math.floor(tasks.length / members.length);
    if (isOverloaded && running.application?.restoreProgress === undefined) await running.leaveUntil(async () => {});
  }
}

function movableViewsOf({ queries }: ViewBalancerOptions): RunningQuery[] {
  return [...queries.values()].filter(
    ({ view, query, tableSet }) =>
      view !== undefined && tableSet === undefined && !query.replacement && !query.retirement,
  );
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

/**
 * Cleans up after terminated queries: the local state, and once the last server has stopped the query, its group and
 * its internal topics. Every server tries, so it works even if some are down. What a server could not remove before it
 * stopped is removed at its next start, from the statement log.
 */
import { backoffMs, sleep } from "@samsa/env";
import { applicationIdOf, initialRebalanceDelayConfigs } from "./application-id.ts";
import type { QueryEnvironment } from "./running-query.ts";

/** Retries cover the session timeout of a server that died while it ran the query. */
const backoffBounds = { min: 100, max: 15_000 };
const triesMax = 40;

export class QueryCleanup {
  readonly #environment: QueryEnvironment;
  /** A progress topic outlives its query if the view was replaced. */
  readonly #isInUse: (topic: string) => boolean;
  readonly #removals = new Set<Promise<void>>();
  readonly #closed = new AbortController();

  constructor(environment: QueryEnvironment, isInUse: (topic: string) => boolean) {
    this.#environment = environment;
    this.#isInUse = isInUse;
  }

  /** `closed` resolves when this server has stopped the query. */
  remove(queryId: string, closed: Promise<void>): void {
    const removal = closed
      .then(() => this.#environment.statusTopic.forget(queryId))
      .then(() => this.#remove(this.#applicationId(queryId)))
      .catch((error: unknown) => this.#environment.logger.warn(`Cleaning up after ${queryId} failed`, { error }))
      .finally(() => this.#removals.delete(removal));
    this.#removals.add(removal);
  }

  /** Cleans up after queries that ended while this server was down. */
  async removeLeftovers(queryIds: Iterable<string>): Promise<void> {
    const { world, stateDirectory } = this.#environment;
    const hasDirectory = (await world.files.status(stateDirectory)) !== undefined;
    const admin = this.#environment.admin.admin();
    const [directories, groups, topics] = await Promise.all([
      hasDirectory ? world.files.listDirectories(stateDirectory) : [],
      admin.groups.list({ onMissing: () => {} }),
      admin.topics.list(),
    ]);
    const ofTopics = topics.map(({ name }) => this.#applicationOf(name));
    const left = new Set([...directories, ...groups.map(({ groupId }) => groupId), ...ofTopics]);
    for (const queryId of queryIds) if (left.has(this.#applicationId(queryId))) this.remove(queryId, Promise.resolve());
  }

  /** Resolves when all terminated queries are cleaned up, or after `timeoutMs`. */
  async settled(timeoutMs: number): Promise<void> {
    await Promise.race([Promise.all(this.#removals), this.#pause(timeoutMs)]);
  }

  close(): void {
    this.#closed.abort();
  }

  #applicationId(queryId: string): string {
    return applicationIdOf(this.#environment.prefix, queryId);
  }

  async #remove(applicationId: string): Promise<void> {
    const { world, stateDirectory, logger } = this.#environment;
    await world.files.removeTree(`${stateDirectory}/${applicationId}`);
    let obstacle: unknown;
    for (let tries = 0; tries < triesMax && !this.#closed.signal.aborted; tries++) {
      obstacle = await this.#removeFromCluster(applicationId).catch((error: unknown) => error);
      if (obstacle === undefined) return;
      await this.#pause(backoffMs(backoffBounds, tries));
    }
    if (!this.#closed.signal.aborted)
      logger.warn(`The group ${applicationId} and its topics could not be deleted`, { obstacle });
  }

  /** Rejects while other servers still run the query. */
  async #removeFromCluster(applicationId: string): Promise<void> {
    const { groups, topics, configs } = this.#environment.admin.admin();
    const [group] = await groups.delete([applicationId]);
    if (group?.error !== undefined && group.error.code !== "GROUP_ID_NOT_FOUND") throw group.error;
    const own = (await topics.list())
      .map(({ name }) => name)
      .filter((name) => this.#applicationOf(name) === applicationId);
    if (own.length > 0) await topics.delete(own, { waitForQuota: "within-timeout" });
    await configs.alter([{ type: "group", name: applicationId, remove: initialRebalanceDelayConfigs }]);
  }

  /** Returns the id of the application that an internal topic belongs to. Any other topic gives its own name. */
  #applicationOf(topic: string): string {
    const { prefix } = this.#environment;
    return topic.startsWith(prefix) && !this.#isInUse(topic)
      ? topic.slice(0, topic.indexOf("-", prefix.length))
      : topic;
  }

  #pause(ms: number): Promise<void> {
    return sleep(this.#environment.world.clock, ms, { signal: this.#closed.signal });
  }
}

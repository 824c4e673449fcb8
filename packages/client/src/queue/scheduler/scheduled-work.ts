/**
 * The part of a worker that belongs to the scheduler. It waits until the queue has the scheduler's topics. From then on
 * it follows the log, takes passes, and stands for the election. It also tells the worker whether any job may start.
 *
 * Invariant: a failure here is logged and retried, and does not end the worker. Plain jobs wait only until the worker
 * knows whether the queue is paused, and for the queue's rate.
 */
import { Deadline } from "../../cluster/deadline.ts";
import { Sleepers } from "../../consumer/running/backoff.ts";
import type { Kafka } from "../../kafka.ts";
import { KafkaError } from "../../kafka-error.ts";
import type { DelayMoverContext } from "../delay-mover.ts";
import type { Permit, StartGate } from "../job-runner.ts";
import { recordOfEvent, schedulerTopicOf, workersKey } from "./job-events.ts";
import { answerMsMax } from "./job-state.ts";
import { LogFollower } from "./log-follower.ts";
import { PassWindow } from "./pass-window.ts";
import { RatePermits } from "./rate-permits.ts";
import type { GroupLimits, JobRate } from "./schedule.ts";
import { Scheduler } from "./scheduler.ts";
import { discoveryMs, findSchedulerTopics, recreateDeletedSchedulerTopics } from "./scheduler-topics.ts";
import { marginMsOf, StartMargin } from "./start-margin.ts";

/** A new worker looks more often, because its program often adds the first job next. */
const discoveryMsMin = 500;
/** A broker logs each refusal. */
const hiddenDiscoveryMs = 60_000;
const retryMsMin = 500;
const retryMsMax = 30_000;
/** The others take over after a heartbeat if the scheduler stops, and after the session if it is killed. */
const electionIntervals = { heartbeatIntervalMs: 1000, sessionTimeoutMs: 10_000 };

const sleepersByClient = new WeakMap<Kafka, Sleepers>();

/** The workers of this client look for the topics at once. */
export const announceSchedulerTopics = (kafka: Kafka): void => sleepersByClient.get(kafka)?.wakeAll();

export interface ScheduledWorkOptions extends GroupLimits {
  readonly concurrency: number;
  readonly rate?: JobRate | undefined;
}

export class ScheduledWork implements StartGate {
  readonly follower: LogFollower;
  /** After this margin a start may have expired, or no longer count for its group's rate. */
  readonly margin: StartMargin;
  readonly #context: DelayMoverContext;
  readonly #options: ScheduledWorkOptions;
  readonly #permits: RatePermits | undefined;
  readonly #found = Promise.withResolvers<void>();
  /** Undefined once the worker is a member of the queue's share group. */
  #joining: PromiseWithResolvers<void> | undefined = Promise.withResolvers();
  #state: "unknown" | "open" | "paused" = "unknown";
  #isStopping = false;
  onChange: (() => void) | undefined;

  constructor(context: DelayMoverContext, options: ScheduledWorkOptions) {
    this.#context = context;
    this.#options = options;
    this.follower = new LogFollower(context);
    const marginMs = Math.min(answerMsMax, options.groupRate ? marginMsOf(options.groupRate) : answerMsMax);
    this.margin = new StartMargin(context.world.clock, marginMs);
    this.#permits = options.rate && new RatePermits(context, options.rate, this.follower);
    this.follower.listen({ receive() {}, caughtUp: () => this.#setPaused(this.follower.control.isPaused), ended() {} });
  }

  get jobsWanted(): number {
    return this.#state === "open" ? (this.#permits?.jobsWanted ?? Number.POSITIVE_INFINITY) : 0;
  }

  joined(): void {
    this.#joining?.resolve();
    this.#joining = undefined;
  }

  admit(): boolean | Promise<Permit | false> {
    if (this.#state !== "open") return false;
    return this.#permits === undefined || (!this.#isStopping && this.#permits.take());
  }

  /**
   * Resolves after `stopping` has aborted and `takePasses` has resolved. `takePasses` runs the jobs of the scheduler until
   * then. They need the log to their end, but the scheduler moves to another worker at once. Never rejects.
   */
  async run(stopping: AbortSignal, takePasses: () => Promise<void>): Promise<void> {
    const ending = new AbortController();
    stopping.addEventListener("abort", () => {
      this.#isStopping = true;
      this.#permits?.refuseAll();
      this.#found.resolve();
    });
    void this.#keepTrying("The scheduler's log cannot be read", ending.signal, (deadline) => this.#follow(deadline));
    await this.#found.promise;
    await Promise.all([
      this.#keepTrying("The jobs of the scheduler cannot be read", stopping, takePasses),
      this.#keepTrying("This worker cannot become the scheduler", stopping, () => this.#standForElection(stopping)),
    ]);
    // A request that is still in flight must not delay the stop.
    ending.abort();
  }

  async #follow(deadline: Deadline): Promise<void> {
    const { kafka, queue, world, logger } = this.#context;
    const sleepers = sleepersByClient.getOrInsertComputed(kafka, () => new Sleepers(world.clock));
    const wake = (): void => sleepers.wakeAll();
    deadline.signal?.addEventListener("abort", wake);
    try {
      for (let looks = 0; ; looks++) {
        // `pause` waits only for the group's members, so a look before the join can miss a pause that has resolved.
        const joining = this.#joining?.promise;
        const found = await this.#findTopics(deadline);
        if (found === "found") break;
        const delayMs = Math.min(2 ** Math.floor(looks / 2) * discoveryMsMin, discoveryMs);
        if (joining !== undefined) await Promise.race([joining, sleepers.sleep(delayMs)]);
        else {
          if (found !== "unknown") this.#setPaused(false);
          await sleepers.sleep(found === "hidden" ? hiddenDiscoveryMs : delayMs);
        }
      }
      recreateDeletedSchedulerTopics(kafka, queue, logger);
      await this.follower.follow(deadline, async ({ end }) => {
        await this.#permits?.load(end, deadline);
        this.#setPaused(this.follower.control.isPaused);
        this.onChange?.();
        this.#found.resolve();
      });
    } catch (error) {
      // A worker that may not read the log cannot be paused.
      if (KafkaError.is(error) && error.code === "TOPIC_AUTHORIZATION_FAILED") this.#setPaused(false);
      throw error;
    } finally {
      deadline.signal?.removeEventListener("abort", wake);
    }
  }

  /** The worker's consumers report an outage, and most queues have no scheduler to warn about. */
  async #findTopics(deadline: Deadline): Promise<"found" | "missing" | "hidden" | "unknown"> {
    const { kafka, queue, logger } = this.#context;
    const finding = findSchedulerTopics(kafka.admin(), queue, { signal: deadline.signal as AbortSignal });
    const found = await finding.catch((error: unknown) => {
      logger.debug("The topics of the scheduler could not be looked up", { queue, error });
      return "unknown" as const;
    });
    deadline.check();
    return found;
  }

  #setPaused(isPaused: boolean): void {
    const state = isPaused ? "paused" : "open";
    if (state === this.#state) return;
    this.#state = state;
    if (isPaused) this.#permits?.refuseAll();
    this.onChange?.();
  }

  /** The scheduler is the member that has the log's partition in a consumer group. That group reads nothing. */
  async #standForElection(stopping: AbortSignal): Promise<void> {
    const { kafka, queue, writer } = this.#context;
    const { concurrency, rate } = this.#options;
    const topic = schedulerTopicOf(queue);
    const window = new PassWindow(concurrency, rate);
    const context = { ...this.#context, follower: this.follower, limits: this.#options, window };
    let term: AbortController | undefined;
    const resign = (): void => term?.abort();
    const countWorkers = async (): Promise<void> => {
      const [group] = await kafka.admin().groups.describe([topic]);
      if (group?.members?.length) window.setMembers(group.members.map(({ memberId }) => memberId));
    };
    const consumer = kafka.consumer({
      group: topic,
      topics: topic,
      from: "latest",
      autoCommit: false,
      // The scheduler stays where it is when other workers come and go.
      assignors: ["cooperative-sticky"],
      ...electionIntervals,
      onJoined: ({ memberId: member }) => {
        // Both only refine the number of passes, so a failure stops no job.
        writer.writeEvent(recordOfEvent(queue, workersKey, { kind: "join", member, concurrency })).catch(() => {});
        if (term?.signal.aborted === false) countWorkers().catch(() => {});
      },
      onAssigned: (partitions) => {
        consumer.pause(partitions);
        if (!partitions.some(({ partition }) => partition === 0) || stopping.aborted) return;
        resign();
        term = new AbortController();
        const { signal } = term;
        void this.#keepTrying("The scheduler has failed", signal, async (deadline) => {
          await deadline.wait(Promise.all([this.follower.whenOpen, countWorkers().catch(() => {})]));
          if (!signal.aborted) await new Scheduler(context).run(signal);
        });
      },
      onRevoked: (partitions) => void (partitions.some(({ partition }) => partition === 0) && resign()),
    });
    consumer.allowIdling();
    const close = (): void => {
      resign();
      consumer.close().catch(() => {});
    };
    const stopListening = this.follower.listen({
      receive: ({ event }) => void (event.kind === "join" && window.setConcurrency(event.member, event.concurrency)),
      ended() {},
    });
    stopping.addEventListener("abort", close);
    try {
      for await (const _ of consumer.batches()) consumer.pause();
    } finally {
      stopListening();
      stopping.removeEventListener("abort", close);
      resign();
      await consumer.close();
    }
  }

  /** Repeats the work until the signal aborts. Never rejects. */
  async #keepTrying(failure: string, signal: AbortSignal, work: (deadline: Deadline) => Promise<void>): Promise<void> {
    const { logger, queue, world } = this.#context;
    for (let retryMs = retryMsMin; !signal.aborted; retryMs = Math.min(2 * retryMs, retryMsMax)) {
      const startMs = world.clock.monotonicMs();
      await work(this.#deadline(signal)).catch((error: unknown) => {
        if (!signal.aborted) logger.warn(`${failure}, which will be retried`, { queue, error });
      });
      if (world.clock.monotonicMs() - startMs > retryMsMax) retryMs = retryMsMin;
      await this.#deadline(signal)
        .sleep(retryMs)
        .catch(() => {});
    }
  }

  #deadline(signal: AbortSignal): Deadline {
    return new Deadline(this.#context.world.clock, Number.POSITIVE_INFINITY, signal);
  }
}

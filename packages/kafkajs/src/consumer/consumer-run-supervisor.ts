/**
 * The runs of one consumer, one after the other. After a crash it disconnects, and starts again if the error is
 * retriable.
 *
 * Invariant: after the program has called `stop` or `disconnect`, only `run` starts the consumer again.
 */
import { messageOf } from "@samsa/env";
import type { Logger } from "../api/basics.ts";
import type { EventsOfConsumer } from "../api/events.ts";
import { checkArgument } from "../common/arguments.ts";
import type { InstrumentationEmitter } from "../common/events.ts";
import type { ClientSession } from "../connection/session.ts";
import { RunningConsumer, type RunningConsumerOptions } from "./consumer-run.ts";

export interface ConsumerRunSupervisorOptions {
  readonly groupId: string;
  readonly session: ClientSession;
  readonly events: InstrumentationEmitter<EventsOfConsumer>;
  readonly logger: Logger;
  readonly restartOnFailure: ((error: Error) => Promise<boolean>) | undefined;
}

type RunOptions = Omit<RunningConsumerOptions, "crashed">;

/** A chain of causes may be a cycle. */
const causesMax = 100;

export class ConsumerRunSupervisor {
  current: RunningConsumer | undefined;
  readonly #options: ConsumerRunSupervisorOptions;
  /** The options of the last `run`, until the program stops the consumer. */
  #requested: RunOptions | undefined;
  #stopping: Promise<void> | undefined;
  #restart: NodeJS.Timeout | undefined;

  constructor(options: ConsumerRunSupervisorOptions) {
    this.#options = options;
  }

  required(): RunningConsumer {
    checkArgument(this.current !== undefined, "the consumer is not running; call run first");
    return this.current;
  }

  run(options: RunOptions): Promise<void> {
    clearTimeout(this.#restart);
    this.#requested = options;
    return this.#start(options);
  }

  stop(): Promise<void> {
    clearTimeout(this.#restart);
    this.#requested = undefined;
    return this.#stopCurrent();
  }

  async disconnect(): Promise<void> {
    await this.stop();
    await this.#closeSession();
  }

  /** Never rejects. */
  async #start(options: RunOptions): Promise<void> {
    const crashed = (error: Error) => this.#crash(options, error);
    const run = new RunningConsumer({ ...options, topics: new Map(options.topics), crashed });
    this.current = run;
    await run.start().catch(crashed);
  }

  #stopCurrent(): Promise<void> {
    this.#stopping ??= this.current?.stop().then(() => {
      this.current = this.#stopping = undefined;
      this.#options.events.emit("STOP");
    });
    return this.#stopping ?? Promise.resolve();
  }

  /** A listener of STOP may have started the consumer again. */
  async #closeSession(): Promise<void> {
    if (this.current !== undefined) return;
    await this.#options.session.disconnect();
    this.#options.events.emit("DISCONNECT");
  }

  async #crash(options: RunOptions, error: Error): Promise<void> {
    const { events, logger, groupId, session } = this.#options;
    const { retryCount, retryTime = session.retry.initialRetryTime } = error as {
      retryCount?: number;
      retryTime?: number;
    };
    logger.error(`The consumer has crashed: ${error.name}: ${error.message}`, {
      groupId,
      retryCount,
      stack: error.stack,
    });
    await this.#stopCurrent();
    await this.#closeSession();
    const restart = isRetriable(error) && (await this.#mayRestart(error)) && this.#requested === options;
    if (restart) this.#restart = setTimeout(() => void this.#start(options), retryTime);
    events.emit("CRASH", () => ({ error, groupId, restart }));
  }

  async #mayRestart(error: Error): Promise<boolean> {
    const { restartOnFailure, logger, groupId } = this.#options;
    try {
      return !restartOnFailure || Boolean(await restartOnFailure(error));
    } catch (thrown) {
      logger.error(`restartOnFailure has failed, so the consumer restarts: ${messageOf(thrown)}`, { groupId });
      return true;
    }
  }
}

function isRetriable(error: Error): boolean {
  let origin = error as { readonly cause?: unknown; readonly retriable?: unknown };
  for (let depth = 0; origin.cause && depth < causesMax; depth++) origin = origin.cause;
  return error.name === "KafkaJSNumberOfRetriesExceeded" || origin.retriable === true;
}

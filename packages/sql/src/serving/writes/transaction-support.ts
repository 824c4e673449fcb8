/**
 * Finds out whether the cluster can have transactions. Apache Kafka with fewer than three brokers cannot, unless it is
 * configured for that. While their topic is missing, no server has a fence that an unfenced write could bypass.
 */
import type { Kafka } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import type { Logger } from "@samsa/env";

const stateTopic = "__transaction_state";
/** The brokers create the topic at the first search for a coordinator. */
const creationTimeoutMs = 3000;
const checkIntervalMs = 1000;

export class TransactionSupport {
  readonly #kafka: Kafka;
  readonly #transactionalId: string;
  readonly #logger: Logger;
  #state: "unknown" | "missing" | "available" = "unknown";
  #checking: Promise<void> | undefined;
  #nextCheckMs = Number.NEGATIVE_INFINITY;

  constructor(kafka: Kafka, transactionalId: string, logger: Logger) {
    this.#kafka = kafka;
    this.#transactionalId = transactionalId;
    this.#logger = logger;
  }

  /** False if the coordinator is only unavailable, because another server can have a fence then. */
  async isMissing(deadline: Deadline): Promise<boolean> {
    if (this.#state === "available") return false;
    if (this.#kafka.cluster.world.clock.monotonicMs() >= this.#nextCheckMs) {
      this.#checking ??= this.#check().finally(() => {
        this.#checking = undefined;
      });
      await deadline.within(this.#checking, "The brokers did not describe their transactions");
    }
    return this.#state === "missing";
  }

  async #check(): Promise<void> {
    const { clock } = this.#kafka.cluster.world;
    if ((await this.#findsCoordinator()) || (await this.#mayHaveTopic())) {
      this.#state = "available";
      return;
    }
    if (this.#state === "unknown")
      this.#logger.warn(
        `Writes are not fenced while the brokers cannot create ${stateTopic}, so send them to one server. Check transaction.state.log.replication.factor.`,
      );
    [this.#state, this.#nextCheckMs] = ["missing", clock.monotonicMs() + checkIntervalMs];
  }

  #findsCoordinator(): Promise<boolean> {
    const { cluster } = this.#kafka;
    const deadline = new Deadline(cluster.world.clock, creationTimeoutMs);
    const find = () => cluster.addressOf({ transactionalId: this.#transactionalId }, deadline);
    // Only the first write waits for the creation.
    return (
      this.#state === "unknown" ? cluster.persist("finding a transaction coordinator", deadline, find) : find()
    ).then(
      () => true,
      () => false,
    );
  }

  async #mayHaveTopic(): Promise<boolean> {
    const [found] = await this.#kafka.admin().topics.describe([stateTopic]);
    return found?.error?.code !== "UNKNOWN_TOPIC_OR_PARTITION";
  }
}

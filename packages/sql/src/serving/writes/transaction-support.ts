/**
 * Refuses writes to tables while the cluster cannot have transactions. Such writes need a transaction coordinator, and
 * would otherwise wait until they time out. Apache Kafka with fewer than three brokers cannot create the topic
 * `__transaction_state`, unless it is configured for that.
 */
import type { Kafka } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { conditionError } from "../../common/parser/sql-state.ts";

const stateTopic = "__transaction_state";
/** The brokers create the topic at the first search for a coordinator. */
const creationTimeoutMs = 3000;
const checkIntervalMs = 1000;

export class TransactionSupport {
  readonly #kafka: Kafka;
  readonly #transactionalId: string;
  #state: "unknown" | "missing" | "available" = "unknown";
  #checking: Promise<void> | undefined;
  #nextCheckMs = Number.NEGATIVE_INFINITY;

  constructor(kafka: Kafka, transactionalId: string) {
    this.#kafka = kafka;
    this.#transactionalId = transactionalId;
  }

  /** Throws if the brokers cannot create the topic. A coordinator that is only unavailable is no reason to throw. */
  async require(deadline: Deadline): Promise<void> {
    if (this.#state === "available") return;
    if (this.#kafka.cluster.world.clock.monotonicMs() >= this.#nextCheckMs) {
      this.#checking ??= this.#check().finally(() => {
        this.#checking = undefined;
      });
      await deadline.within(this.#checking, "The brokers did not describe their transactions");
    }
    if (this.#state === "missing")
      throw conditionError(
        "object_not_in_prerequisite_state",
        `Writes to a table need transactions, but the brokers cannot create ${stateTopic}. Start more brokers, or lower transaction.state.log.replication.factor and transaction.state.log.min.isr.`,
      );
  }

  async #check(): Promise<void> {
    const { clock } = this.#kafka.cluster.world;
    if ((await this.#findsCoordinator()) || (await this.#mayHaveTopic())) {
      this.#state = "available";
      return;
    }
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

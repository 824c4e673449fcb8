/**
 * Aborts the open transactions of instances that the group has removed. Until their timeout, they would hold up the next
 * owner of their tasks, and all readers of the topics that they have written.
 */
import { type Kafka, KafkaError } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { backoffMs, type Logger } from "@samsa/env";
import { transactionalIdOf } from "./dead-instances.ts";
import { describeStreamsGroup } from "./describe-group.ts";

const retryBackoffMs = { min: 500, max: 30_000 };
const timeoutMs = 3000;
/** That of `randomUuid`. The id of another application can begin with this one's. */
const processIdPattern = "[A-Za-z0-9_-]{22}";

export interface FormerMembersOptions {
  readonly kafka: Kafka;
  readonly logger: Logger;
  readonly applicationId: string;
}

export class FormerMembers {
  readonly #options: FormerMembersOptions;
  #state: "idle" | "searching" | "outdated" = "idle";

  constructor(options: FormerMembersOptions) {
    this.#options = options;
  }

  /** Called when this instance gets tasks. It works in the background until it has succeeded, or the client is closed. */
  fence(): void {
    if (this.#state === "idle") void this.#run(0);
    else this.#state = "outdated";
  }

  async #run(retries: number): Promise<void> {
    const { kafka, logger } = this.#options;
    const { clock } = kafka.cluster.world;
    this.#state = "searching";
    const isDone = await this.#search(new Deadline(clock, timeoutMs)).catch((error: unknown) => {
      logger.debug("The transactions of former members are not aborted", { error });
      return !(KafkaError.is(error) && error.retriable);
    });
    if (isDone && this.#state === "searching") this.#state = "idle";
    else
      clock.setTimer(backoffMs(retryBackoffMs, retries), () => void this.#run(isDone ? 0 : retries + 1), {
        background: true,
      });
  }

  /**
   * Returns false if a broker has not responded. The members are read last, so an instance that has joined and begun a
   * transaction meanwhile is among them.
   */
  async #search(listing: Deadline): Promise<boolean> {
    const { kafka, logger, applicationId } = this.#options;
    const { transactions } = kafka.admin();
    let isComplete = true;
    const open = await transactions.list({
      ...listing.remaining,
      states: ["Ongoing"],
      transactionalIdPattern: transactionalIdOf(applicationId.replaceAll(".", "\\."), processIdPattern),
      onMissing: () => {
        isComplete = false;
      },
    });
    if (open.length === 0) return isComplete;
    const deadline = new Deadline(kafka.cluster.world.clock, timeoutMs);
    const members = (await describeStreamsGroup(kafka, applicationId, deadline))?.members;
    if (members === undefined) return true;
    const current = new Set(members.map(({ processId }) => transactionalIdOf(applicationId, processId)));
    for (const { transactionalId } of open.filter((each) => !current.has(each.transactionalId))) {
      logger.info(`Aborting the transaction of ${transactionalId}, which is no longer a member of the group`);
      await transactions.fence(transactionalId, deadline.remaining);
    }
    return isComplete;
  }
}

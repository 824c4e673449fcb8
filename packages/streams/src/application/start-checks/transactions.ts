/** Fails the start of an instance that could never commit. Once in its group, it would take tasks from working ones. */
import { type Kafka, KafkaError } from "@samsa/client";
import type { Deadline } from "@samsa/client/internals";
import { transactionalIdOf } from "../../group/dead-instances.ts";
import type { RunSettings } from "../options.ts";

export async function checkTransactions(
  kafka: Kafka,
  { applicationId, sasl }: RunSettings,
  processId: string,
  deadline: Deadline,
): Promise<void> {
  try {
    await kafka.admin().transactions.fence(transactionalIdOf(applicationId, processId), deadline.remaining);
  } catch (cause) {
    if (!KafkaError.is(cause) || cause.code !== "TRANSACTIONAL_ID_AUTHORIZATION_FAILED") throw cause;
    const user = sasl !== undefined && "username" in sasl ? sasl.username : "NAME";
    const ids = `--transactional-id ${transactionalIdOf(applicationId, "")} --resource-pattern-type prefixed`;
    throw new KafkaError(
      cause.code,
      `the application ${applicationId} commits in transactions, which its user may not use. Run: samsa acls add --allow User:${user} --operation WRITE ${ids}`,
      { cause },
    );
  }
}

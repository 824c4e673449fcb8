/** A reset of offsets keeps the stores of an application, so the records that it reads again would count twice. */
import { type Kafka, KafkaError } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { fetchApplication, isSqlQuery } from "./application-group.ts";

const timeoutMs = 30_000;

/** A partition before and after a reset. Null stands for no committed offset. */
export interface MovedOffset {
  readonly current: number | null;
  readonly offset: number | null;
}

/** Without its offset, a partition is read from its start. */
export const deletedOffset: MovedOffset = { current: 0, offset: null };

/** Returns the reason if these changes make the group read records again that its stores already have. */
export async function findDoubleCounting(
  kafka: Kafka,
  group: string,
  changes: readonly MovedOffset[],
): Promise<string | undefined> {
  if (changes.every(({ current, offset }) => current === null || (offset ?? -1) >= current)) return undefined;
  try {
    const deadline = new Deadline(kafka.cluster.world.clock, timeoutMs);
    const { changelogs } = await fetchApplication(kafka, group, deadline);
    if (changelogs.length === 0) return undefined;
  } catch (error) {
    if (KafkaError.is(error) && error.code === "GROUP_ID_NOT_FOUND") return undefined;
    throw error;
  }
  const remedy = isSqlQuery(group)
    ? "DROP its result and create it again."
    : `This resets both: samsa streams rebuild ${group}`;
  return `${group} is a streams application. It keeps its stores, so records that it reads again would count twice. ${remedy}`;
}

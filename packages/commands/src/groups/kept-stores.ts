/** Refuses a change of offsets that would count the records of a streams application twice. */
import type { Kafka } from "@samsa/client";
import { findDoubleCounting, type MovedOffset } from "@samsa/streams/admin";
import type { Option } from "commander";
import { StartError } from "../calling/start-error.ts";
import { option } from "../cluster-command/actions.ts";

export interface KeptStoresOptions {
  readonly acceptDoubleCounting?: true;
}

export function doubleCountingOption(): Option {
  return option("--accept-double-counting", "let a streams application add records to its stores a second time");
}

export async function refuseDoubleCounting(
  kafka: Kafka,
  group: string,
  changes: readonly MovedOffset[],
  { acceptDoubleCounting }: KeptStoresOptions,
): Promise<void> {
  const reason = acceptDoubleCounting ? undefined : await findDoubleCounting(kafka, group, changes);
  if (reason !== undefined) throw new StartError(`${reason}\n--accept-double-counting changes only the offsets.`);
}

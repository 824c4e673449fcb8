/**
 * An omitted field in a filter or quota entity matches everything. A variable that is undefined by mistake would do the
 * same, so undefined fields are rejected.
 */
import { KafkaError } from "../../kafka-error.ts";

/** Throws KafkaError BAD_VALUE, which names the undefined field. */
export function checkNoUndefinedFields(fields: object, what: string): void {
  for (const [name, value] of Object.entries(fields))
    if (value === undefined)
      throw new KafkaError("BAD_VALUE", `${name} of ${what} is undefined; omit it to match anything`);
}

/** ASSERT [NOT EXISTS] SCHEMA: waits until the registry has the schema, or until the timeout. */
import { sleep, type World } from "@samsa/env";
import { StatementError } from "../../../common/statement-error.ts";
import { durationToMs } from "../../../common/values/durations.ts";
import type { AssertSchema } from "../../../language/statements/assert-existence.ts";
import type { SchemaRegistry } from "../../../storage/formats/registry/schema-registry.ts";
import type { AssertionResult } from "../entities.ts";

/** ksqlDB's `ksql.assert.schema.default.timeout.ms`. */
const defaultTimeoutMs = 1000;
const pollIntervalMs = 100;

/** Rejects with an Error if the registry differs. */
export async function assertSchema(
  statement: AssertSchema,
  { registry, world }: { readonly registry?: SchemaRegistry; readonly world: Pick<World, "clock"> },
): Promise<AssertionResult> {
  const { isNegated, subject: { value: subject } = {}, id, timeout } = statement;
  const schemaId = id === undefined ? undefined : Number(id);
  if (subject === undefined && id === undefined)
    throw new StatementError(statement, "ASSERT SCHEMA needs a SUBJECT, an ID, or both.");
  if (registry === undefined) throw new StatementError(statement, "ASSERT SCHEMA needs a schema registry.");
  const { clock } = world;
  const endMs = clock.monotonicMs() + (timeout === undefined ? defaultTimeoutMs : durationToMs(timeout));
  for (;;) {
    if ((await registry.has(subject, schemaId)) !== isNegated)
      return { "@type": "assert_schema", subject: subject ?? null, id: schemaId ?? null, exists: !isNegated };
    if (clock.monotonicMs() >= endMs) {
      const what = [
        ...(subject === undefined ? [] : [`subject ${subject}`]),
        ...(id === undefined ? [] : [`id ${id}`]),
      ];
      throw new Error(`ASSERT failed: there is ${isNegated ? "a" : "no"} schema with the ${what.join(" and the ")}.`);
    }
    await sleep(clock, pollIntervalMs);
  }
}

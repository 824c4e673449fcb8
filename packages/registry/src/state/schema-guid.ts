/** The id of a schema that is the same in every registry, in the format of a UUID. */
import { createHash } from "node:crypto";
import type { SchemaContent } from "./stored-schema.ts";

export function computeSchemaGuid({ schemaType, schema, references, metadata, ruleSet }: SchemaContent): string {
  const names = references.map(({ name, subject, version }) => [name, subject, version]);
  const text = JSON.stringify([schemaType, schema, names, metadata ?? null, ruleSet ?? null]);
  const digest = createHash("md5").update(text).digest("hex");
  return [digest.slice(0, 8), digest.slice(8, 12), digest.slice(12, 16), digest.slice(16, 20), digest.slice(20)].join(
    "-",
  );
}

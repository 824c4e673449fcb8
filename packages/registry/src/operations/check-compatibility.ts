/** Compares a new schema with the versions of its subject, according to the compatibility level. */
import { RegistryError } from "../registry-error.ts";
import {
  findSchemaIncompatibilities,
  type Incompatibility,
  InvalidSchema,
  type ParsedSchema,
} from "../schemas/index.ts";
import type { SchemaVersion } from "../state/stored-schema.ts";
import type { ParsedSchemaCache } from "./parsed-schema-cache.ts";
import type { CompatibilityLevel } from "./settings.ts";

/** The maximum number of reasons in one message. */
const shownMax = 5;

export interface VersionIncompatibility extends Incompatibility {
  readonly version: number;
  /** Which of the two schemas is used for reading. */
  readonly reader: "new" | "old";
}

/** `versions`: those that are not deleted, in ascending order. Only transitive levels use more than the last one. */
export function findIncompatibilities(
  schema: ParsedSchema,
  versions: readonly SchemaVersion[],
  level: CompatibilityLevel,
  known: ParsedSchemaCache,
): VersionIncompatibility[] {
  if (level === "NONE") return [];
  const compared = level.endsWith("_TRANSITIVE") ? versions.toReversed() : versions.slice(-1);
  const [direction] = level.split("_");
  return compared.flatMap(({ version, identified }) => {
    const old = parsedOr(known, identified, version);
    if ("rule" in old) return [old];
    const backward = direction === "FORWARD" ? [] : findSchemaIncompatibilities(schema, old);
    const forward = direction === "BACKWARD" ? [] : findSchemaIncompatibilities(old, schema);
    return [
      ...backward.map((problem) => ({ ...problem, version, reader: "new" as const })),
      // The hint changes the reader, and an old version cannot be changed.
      ...forward.map(({ hint: _, ...problem }) => ({ ...problem, version, reader: "old" as const })),
    ];
  });
}

function parsedOr(
  known: ParsedSchemaCache,
  identified: SchemaVersion["identified"],
  version: number,
): ParsedSchema | VersionIncompatibility {
  try {
    return known.parsed(identified);
  } catch (error) {
    if (!(error instanceof InvalidSchema || error instanceof RegistryError)) throw error;
    const message = `the schema of version ${version} is invalid and cannot be compared: ${error.message}`;
    return { rule: "INVALID_OLD_SCHEMA", path: "", message, version, reader: "new" };
  }
}

export function formatIncompatibility({ version, reader, rule, path, message, hint }: VersionIncompatibility): string {
  const prefix = path === "" ? "" : `${path}: `;
  const old = `version ${version}`;
  const [read, written] = reader === "new" ? ["new schema", old] : [old, "new schema"];
  return `${prefix}${message} (${rule}; reader: ${read}, writer: ${written})${hint === undefined ? "" : `. To fix it, ${hint}`}`;
}

export function incompatibleSchemaError(
  subject: string,
  level: CompatibilityLevel,
  problems: readonly VersionIncompatibility[],
): RegistryError {
  const shown = problems.slice(0, shownMax).map(formatIncompatibility);
  const more = problems.length > shownMax ? [`and ${problems.length - shownMax} more`] : [];
  return new RegistryError(
    409,
    `Schema being registered is incompatible with an earlier schema for subject "${subject}", compatibility level ${level}: ${[...shown, ...more].join("; ")}`,
  );
}

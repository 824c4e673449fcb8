/** Schemas as the registry stores them. */
import type { JsonObject } from "../records/stored-record.ts";
import type { SchemaReference, SchemaType } from "../schemas/index.ts";

export interface SchemaContent {
  readonly schemaType: SchemaType;
  readonly schema: string;
  readonly references: readonly SchemaReference[];
  /** Metadata and rules are for clients. The registry only keeps them. */
  readonly metadata?: JsonObject | undefined;
  readonly ruleSet?: JsonObject | undefined;
}

/** An id, with all versions of subjects that use it. */
export interface SchemaWithId {
  readonly context: string;
  readonly id: number;
  /** Depends only on the content. Newer clients write it into headers instead of the id. */
  readonly guid: string;
  readonly content: SchemaContent;
  readonly versions: ReadonlySet<SchemaVersion>;
}

export interface SchemaVersion {
  /** Includes the context. */
  readonly subject: string;
  readonly version: number;
  readonly identified: SchemaWithId;
  /** A soft deletion: the version is ignored by new registrations, but consumers of old records still find its id. */
  readonly isDeleted: boolean;
}

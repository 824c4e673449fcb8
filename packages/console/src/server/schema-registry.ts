/** The schema registry of a console, Samsa's or Confluent's, and the input of operations for a new schema. */
import { KafkaError } from "@samsa/client";
import { type Static, Type } from "typebox";
import type { RequiredPermissions } from "./failure.ts";

export const newSchemaInputSchema = Type.Object({
  subject: Type.String({ minLength: 1 }),
  schemaType: Type.Enum(["AVRO", "JSON", "PROTOBUF"]),
  schema: Type.String(),
  references: Type.Array(Type.Object({ name: Type.String(), subject: Type.String(), version: Type.Integer() })),
});

export type NewSchema = Static<typeof newSchemaInputSchema>;

export interface RegisteredSchema extends NewSchema {
  readonly version: number;
  readonly id: number;
}

export interface SchemaCheckResult {
  readonly outcome: "compatible" | "incompatible" | "invalid";
  /** The registry's reasons. */
  readonly messages: readonly string[];
}

/** Its functions check the user's permissions, and reject with an error for the user. */
export interface SchemaRegistry {
  /** The URL for the commands on the page, without a login. */
  readonly address: string;
  subjects(): Promise<readonly string[]>;
  versions(subject: string): Promise<readonly number[]>;
  read(subject: string, version: number | "latest"): Promise<RegisteredSchema>;
  /** Returns the subject's level, or else the registry's default. */
  compatibility(subject: string): Promise<string>;
  setCompatibility(subject: string, level: string): Promise<void>;
  check(schema: NewSchema): Promise<SchemaCheckResult>;
  /** Resolves to null if the subject does not have the schema, or does not exist. */
  findVersion(schema: NewSchema): Promise<number | null>;
  /** Resolves to null if the subject does not exist. */
  readLatest(subject: string): Promise<RegisteredSchema | null>;
  /** Returns the version, which is an earlier one if the subject has the schema already. */
  register(schema: NewSchema): Promise<number>;
}

export function requireRegistry({ registry }: { readonly registry?: SchemaRegistry | undefined }): SchemaRegistry {
  if (registry === undefined) throw new KafkaError("BAD_VALUE", "This console has no schema registry.");
  return registry;
}

/** `orders-key` and `orders-value` have the permissions of the topic `orders`, and other subjects those of `_schemas`. */
export function requiredSubjectPermissions(operation: "Describe" | "Write", subject: string): RequiredPermissions {
  const topic = /^(?::\.[^:]*:)?([\w.-]{1,249})-(?:key|value)$/.exec(subject)?.[1];
  return { topic: [operation, topic ?? "_schemas"] };
}

/** The interface of a rule, which detects one kind of change of a JSON Schema. */
import type { Incompatibility } from "../schema.ts";
import type { JsonSchema, JsonSchemaObject } from "./json-documents.ts";

export interface JsonSchemaComparisonContext {
  /** Returns why `reader` does not accept everything that `writer` accepted. */
  compare(reader: JsonSchema, writer: JsonSchema, path: string): readonly Incompatibility[];
  /** Whether a name matches a pattern. Throws InvalidSchema if the comparison exceeds its limits. */
  matches(pattern: string, name: string): boolean;
}

export type CompatibilityRule = (
  reader: JsonSchemaObject,
  writer: JsonSchemaObject,
  path: string,
  comparing: JsonSchemaComparisonContext,
) => readonly Incompatibility[];

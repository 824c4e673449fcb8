/** Parses the golden vectors of the facts without losing digits of 64-bit integers. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type MessageSchema, protocolSchemasFolder, readMessageSchemas } from "../generator/schema.ts";
import { goldenValueFromJson, type ValueWithAndWithoutDefaults } from "./schema-values.ts";

export interface GoldenVector {
  readonly schema: MessageSchema;
  readonly version: number;
  readonly value: ValueWithAndWithoutDefaults;
  readonly bytes: Buffer;
}

interface VectorLine {
  readonly name: string;
  readonly version: bigint;
  readonly value: object;
  readonly hex: string;
}

export function readGoldenVectors(): GoldenVector[] {
  const schemas = new Map(readMessageSchemas().map((schema) => [schema.name, schema]));
  const folder = join(protocolSchemasFolder, "vectors");
  const texts = readdirSync(folder).map((file) => readFileSync(join(folder, file), "utf8"));
  const lines = texts.flatMap((text) => text.split("\n").filter((line) => line !== ""));
  return lines.map((line) => {
    const vector: VectorLine = JSON.parse(line, keepDigits);
    const schema = schemas.get(vector.name);
    if (schema === undefined) throw new Error(`a golden vector has the unknown message ${vector.name}`);
    return {
      schema,
      version: Number(vector.version),
      value: goldenValueFromJson(schema.root, vector.value),
      bytes: Buffer.from(vector.hex, "hex"),
    };
  });
}

/** Converts integers to bigints, because numbers would lose digits beyond 2^53. */
function keepDigits(_key: string, value: unknown, context?: { readonly source?: string }): unknown {
  const source = context?.source;
  return typeof value === "number" && source !== undefined && /^-?\d+$/.test(source) ? BigInt(source) : value;
}

/**
 * The format of a topic's keys or values whose schemas are in the registry, under a name that is called a *subject*.
 * Each record names its own schema. Records are written with the subject's newest schema, or with the schema in
 * KEY_SCHEMA_ID or VALUE_SCHEMA_ID.
 *
 * Decoding and encoding are synchronous. So a reader first awaits `prepare` for its record, and a writer awaits
 * `ready`.
 */

import type { RecordOrigin } from "@samsa/client";
import { messageOf } from "@samsa/env";
import { type AnnotatedType, schemaToAnnotatedType } from "@samsa/registry/types";
import { createSchemaWriter, readSchemaPrefix, SlabAllocator, type StoredSchema } from "@samsa/registry/values";
import { memoize } from "../../../common/memoize.ts";
import { hasAmbiguousJsonForm } from "../../../common/values/sql-type.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import {
  createDocumentRowReader,
  createTypeChangeReporter,
  type DecodedDocument,
  typeForColumns,
} from "../documents.ts";
import type { FormatSettings } from "../format-settings.ts";
import { jsonFormat } from "../json.ts";
import type { FormatColumn, FormatReadOptions, RegistryFormatName, RowFormat } from "../row-format.ts";
import { typedRowWriter } from "../typed/typed-writers.ts";
import { decodeWithRegistrySchema, formatOfSchema, schemaReadOptionsOf } from "./schema-documents.ts";
import type { SchemaRegistry } from "./schema-registry.ts";

/** A value was to be written before `ready` had resolved. */
export class SchemaNotReady extends Error {
  override readonly name = "SchemaNotReady";
}

type SubjectSettings = Pick<FormatSettings, "schemaId" | "fullName"> & { readonly name: RegistryFormatName };

export class RegistrySubject {
  /** For example `orders-value`. */
  readonly name: string;
  readonly registry: SchemaRegistry;
  readonly #settings: SubjectSettings;
  #write: RowFormat["encode"] | undefined;

  constructor(registry: SchemaRegistry, name: string, settings: SubjectSettings) {
    this.registry = registry;
    this.name = name;
    this.#settings = settings;
  }

  /** The schema that is written; undefined if the subject does not exist. */
  async current(): Promise<StoredSchema | undefined> {
    const { schemaId } = this.#settings;
    return schemaId === undefined ? this.registry.latest(this.name) : this.registry.fetch(schemaId);
  }

  /** Like `current`, but rejects if there is no schema of the format. */
  async required(): Promise<StoredSchema> {
    const stored = await this.current();
    if (stored === undefined) throw new Error(`The registry has no schema ${this.name}.`);
    const { name, schemaId } = this.#settings;
    if (formatOfSchema(stored) === name) return stored;
    const which = schemaId === undefined ? `of ${this.name}` : `with the id ${schemaId}`;
    throw new Error(`The schema ${which} is of the type ${stored.source.schemaType}, not ${name}.`);
  }

  /** Throws if a Protobuf schema has no message with the full name of the settings. */
  typeOf({ source }: StoredSchema): AnnotatedType {
    return schemaToAnnotatedType(source, this.#settings.fullName);
  }

  /** Fetches the schema that is written. Rejects if the columns do not fit it. */
  async ready(columns: readonly FormatColumn[], isWrapped: boolean): Promise<void> {
    const stored = await this.required();
    try {
      const isJson = this.#settings.name === "JSON_SR";
      const write = typedRowWriter(this.typeOf(stored), columns, isWrapped, { isJson });
      const { encoder, prefix } = createSchemaWriter(stored, { message: this.#settings.fullName });
      const slab = new SlabAllocator();
      this.#write = (row: Row, from, report) =>
        !isWrapped && (row[from] ?? null) === null ? null : encoder.encode(write(row, from, report), prefix, slab);
    } catch (error) {
      const reason = messageOf(error);
      throw new Error(`The columns do not fit the schema of ${this.name}: ${reason}.`);
    }
  }

  /** Returns undefined if the bytes can be read now; otherwise they can be read after the promise. */
  prepare(bytes: Buffer, origin: RecordOrigin | undefined): Promise<unknown> | undefined {
    try {
      return this.registry.load(readSchemaPrefix(bytes, origin).key);
    } catch {
      // The reader reports the reason.
      return undefined;
    }
  }

  documentOf(bytes: Buffer, origin: RecordOrigin | undefined): DecodedDocument {
    return decodeWithRegistrySchema(this.registry, bytes, origin);
  }

  format(columns: readonly FormatColumn[], isWrapped: boolean, options: FormatReadOptions): RowFormat {
    const isJson = this.#settings.name === "JSON_SR";
    // The constructor of the JSON format refuses columns that JSON does not support.
    if (isJson) jsonFormat(columns, isWrapped);
    const read = createDocumentRowReader(columns, isWrapped, options);
    return {
      decode: isJson
        ? this.#jsonReader(columns, isWrapped, options)
        : (bytes, row, from, origin) => read(this.documentOf(bytes, origin), row, from),
      encode: (row, from, report) => {
        if (this.#write === undefined)
          throw new SchemaNotReady("its schema has not been fetched from the registry yet");
        return this.#write(row, from, report);
      },
    };
  }

  /** JSON can be read without its schema, which only adds units and encodings. */
  #jsonReader(columns: readonly FormatColumn[], isWrapped: boolean, options: FormatReadOptions): RowFormat["decode"] {
    const formatFor = memoize((type: AnnotatedType | undefined) =>
      jsonFormat(columns, isWrapped, {
        ...options,
        written: typeForColumns(type, options.written, columns, isWrapped),
      }),
    );
    const typeOf = (key: number | string): AnnotatedType | undefined => {
      try {
        return schemaReadOptionsOf(this.registry.get(key)).type;
      } catch {
        if (columns.some(({ type }) => hasAmbiguousJsonForm(type)))
          options.report?.(`the schema ${key} is not available, so times, decimals and bytes may be wrong`);
        return undefined;
      }
    };
    const reportChanges = createTypeChangeReporter(columns, isWrapped, options);
    return (bytes, row, from, origin) => {
      const { key, rest, data } = readSchemaPrefix(bytes, origin);
      const type = typeOf(key);
      reportChanges(type, true);
      formatFor(type).decode(data ?? rest, row, from);
    };
  }
}

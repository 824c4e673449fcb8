/**
 * What writes the values of each schema to each topic. Schemas are registered when they are first used. Values without a
 * schema are written with the newest one of their subject, as long as they fit.
 */
import { KafkaError, type ValueType } from "@samsa/client";
import { BoundedMap } from "@samsa/env";
import { Registry } from "@samsa/registry";
import { RegistryError, type RegistryOptions } from "@samsa/registry/api";
import {
  type AnnotatedType,
  createNullFieldRemover,
  findRetypedFields,
  generateSchemaText,
  hasOtherNumbers,
  sanitizeName,
  schemaToAnnotatedType,
  withFieldNumbers,
} from "@samsa/registry/types";
import {
  createRegistryValueType,
  createSchemaWriter,
  readSchemaPrefix,
  type SchemaStore,
  type StoredSchema,
} from "@samsa/registry/values";
import type { Type } from "@samsa/values";
import { messageWithCauses } from "../../connect-error.ts";
import type { Schema } from "../../connector/index.ts";
import { memoize } from "../../connector/memoize.ts";
import { ConverterUnavailableError } from "../converter.ts";
import { toPlainValue } from "../plain-forms.ts";
import { hasAmbiguousName, widenSchema } from "./inferred-schema.ts";
import { registryRetryOptions, type SubjectNameStrategy } from "./registry-settings.ts";
import { connectSchemaToRegistryType, registryTypeToConnectSchema } from "./registry-types.ts";
import { registryValueWriter } from "./written-values.ts";

export interface RegistryFormat {
  readonly type: "AVRO" | "JSON" | "PROTOBUF";
  readonly decimals: "bytes" | "number";
  /** Whether the objects of a JSON Schema may have more properties than it names. */
  readonly isOpen: boolean;
}

export interface SchemaWriterCacheOptions {
  readonly registry: RegistryOptions;
  readonly schemas: SchemaStore;
  readonly format: RegistryFormat;
  /** Whether a field that is null gets its default, as those that are missing. */
  readonly replacesNull: boolean;
  readonly isKey: boolean;
  readonly warn: (message: string) => void;
  readonly registers: boolean;
  readonly normalizes: boolean;
  readonly strategy: SubjectNameStrategy;
}

type Write = (value: unknown) => Buffer;

const numberedTextsMax = 1000;
/** The last pending registration of each subject, by the clock that the tasks of a worker share. */
const registrations = new WeakMap<object, Map<string, Promise<unknown>>>();

/** The types that Connect lacks, and that a registered schema keeps when it is extended. */
const keptTypes: Partial<Record<RegistryFormat["type"], (type: Type) => boolean>> = {
  AVRO: (type) => "digits" in type || type.kind === "uuid",
  PROTOBUF: (type) => type.kind === "numeric",
};

export class SchemaWriterCache {
  readonly #options: SchemaWriterCacheOptions;
  readonly #registry: Registry;
  readonly #writers = new WeakMap<Schema, Map<string, Write>>();
  /** The schemas of values that come without one, by topic. */
  readonly #inferred = new Map<string, Schema | undefined>();
  /** The topics and ids of the versions from which those schemas have grown. */
  readonly #usedVersions = new Set<string>();
  /** The topics whose Protobuf schema cannot be extended, because Connect has no type for a part of it. */
  readonly #unextendable = new Set<string>();
  /** Protobuf schemas by subject and text without their numbers. Each record may come with its own copy of a schema. */
  readonly #numberedTexts = new BoundedMap<string, string>(numberedTextsMax);

  constructor(options: SchemaWriterCacheOptions) {
    this.#options = options;
    this.#registry = new Registry(options.registry);
  }

  /** Rejects with ConverterUnavailableError if the registry cannot be reached. */
  write(topic: string, schema: Schema | undefined, given: unknown): Buffer | Promise<Buffer> {
    if (schema !== undefined) return this.#write(topic, schema, given, false);
    if (!this.#inferred.has(topic)) return this.#readNewest(topic).then(() => this.write(topic, schema, given));
    const known = this.#inferred.get(topic);
    const value = toPlainValue(given, known);
    const fitting = widenSchema(known, value, this.#options.format.type !== "JSON");
    if (fitting === known) return this.#write(topic, fitting, value, true);
    if (this.#unextendable.has(topic))
      throw new Error(
        `The value needs a new version of the schema ${this.#subjectOf(topic, undefined)}, whose fields would get other numbers. Register that version, and restart the connector.`,
      );
    return this.#inTurn(this.#subjectOf(topic, undefined), () => this.#extend(topic, given));
  }

  /** Other tasks may have added fields, which the next version must keep. */
  async #extend(topic: string, given: unknown): Promise<Buffer> {
    const stored = await this.#newestVersion(this.#subjectOf(topic, undefined));
    if (stored?.source.schemaType === this.#options.format.type && !this.#usedVersions.has(`${topic} ${stored.id}`)) {
      try {
        const newest = await this.#keepVersion(topic, stored);
        if (newest !== undefined && !hasAmbiguousName(newest)) {
          const bytes = await this.#writeWidened(topic, newest, given);
          this.#usedVersions.add(`${topic} ${stored.id}`);
          return bytes;
        }
      } catch (error) {
        // A refused value may still fit the task's own schema.
        if (error instanceof ConverterUnavailableError) throw error;
      }
    }
    return this.#writeWidened(topic, this.#inferred.get(topic), given);
  }

  async #writeWidened(topic: string, known: Schema | undefined, given: unknown): Promise<Buffer> {
    const value = toPlainValue(given, known);
    const fitting = widenSchema(known, value, this.#options.format.type !== "JSON");
    const bytes = await this.#write(topic, fitting, value, true);
    // Later values must not inherit the fields of a refused one.
    this.#inferred.set(topic, fitting);
    this.#usedVersions.add(`${topic} ${readSchemaPrefix(bytes, undefined).key}`);
    return bytes;
  }

  #write(topic: string, schema: Schema, value: unknown, isInferred: boolean): Buffer | Promise<Buffer> {
    const known = this.#writers.get(schema)?.get(topic);
    return known === undefined ? this.#register(topic, schema, isInferred).then((write) => write(value)) : known(value);
  }

  /** Inferred fields and field numbers depend on the earlier versions, so the tasks of a worker register one after the other. */
  async #inTurn<Result>(subject: string, register: () => Promise<Result>): Promise<Result> {
    // A task that cannot reach its registry must not delay the others.
    await this.#newestVersion(subject);
    const worker = this.#options.registry.world?.clock ?? this;
    const pending = memoize(registrations, worker, () => new Map<string, Promise<unknown>>());
    const own = pending.get(subject)?.then(register, register) ?? register();
    pending.set(subject, own);
    return own.finally(() => {
      if (pending.get(subject) === own) pending.delete(subject);
    });
  }

  async #register(topic: string, schema: Schema, isInferred: boolean): Promise<Write> {
    const { format } = this.#options;
    const subject = this.#subjectOf(topic, schema);
    const type = connectSchemaToRegistryType(schema, format.decimals, isInferred ? keptTypes[format.type] : undefined);
    const text =
      format.type === "PROTOBUF"
        ? await this.#protobufText(subject, type, isInferred)
        : generateSchemaText(format.type, type, {
            dialect: "connect",
            isNullable: format.type === "JSON" && schema.optional === true,
            // Only closed objects can get more fields later.
            isClosed: !format.isOpen || isInferred,
          });
    const change = this.#valueWriter(topic, schema, typeOfText(format.type, text), isInferred);
    return this.#keep(topic, schema, change, await this.#typeOf(subject, text));
  }

  async #protobufText(subject: string, type: AnnotatedType, hasTurn: boolean): Promise<string> {
    const key = `${subject} ${protobufTextOf(type)}`;
    const known = this.#numberedTexts.get(key);
    if (known !== undefined) return known;
    const register = (): Promise<string> => this.#registerNumbered(subject, type);
    const text = await (hasTurn ? register() : this.#inTurn(subject, register));
    this.#numberedTexts.set(key, text);
    return text;
  }

  async #registerNumbered(subject: string, type: AnnotatedType): Promise<string> {
    const versions = (await this.#protobufVersions(subject)).toReversed();
    const text = protobufTextOf(withFieldNumbers(type, versions));
    const own = typeOfText("PROTOBUF", text);
    // The registry allows changes such as that from int64 to bool.
    for (const [field, change] of findRetypedFields(own, versions))
      this.#options.warn(
        `The field ${field} of ${subject} changes ${change}. If the registry accepts that, readers with another version of the schema can get wrong values.`,
      );
    // Until they are registered, another task can take the numbers.
    await this.#typeOf(subject, text);
    const added = (await this.#protobufVersions(subject)).slice(versions.length);
    if (added.some((other) => hasOtherNumbers(own, other)))
      this.#options.warn(
        `Two versions of ${subject} were registered at the same time with different field numbers, so readers with one version get wrong values. Register a schema with all fields first.`,
      );
    return text;
  }

  async #protobufVersions(subject: string): Promise<AnnotatedType[]> {
    const stored = await withRegistryOutageAsError(this.#options.schemas.versions(subject, registryRetryOptions)).catch(
      notThere,
    );
    return (stored ?? []).flatMap(({ source }) =>
      source.schemaType === "PROTOBUF" ? [schemaToAnnotatedType(source)] : [],
    );
  }

  #newestVersion(subject: string): Promise<StoredSchema | undefined> {
    const stored = this.#options.schemas.version(subject, "latest", registryRetryOptions);
    return withRegistryOutageAsError(stored).catch(notThere);
  }

  async #readNewest(topic: string): Promise<void> {
    const stored = await this.#newestVersion(this.#subjectOf(topic, undefined));
    const schema = stored && (await this.#keepVersion(topic, stored));
    if (schema === undefined && stored?.source.schemaType === "PROTOBUF") this.#unextendable.add(topic);
    if (stored !== undefined) this.#usedVersions.add(`${topic} ${stored.id}`);
    this.#inferred.set(topic, schema);
  }

  /** Returns the schema that writes this version, unless Connect has no type for a part of it. */
  async #keepVersion(topic: string, stored: StoredSchema): Promise<Schema | undefined> {
    const type = schemaToAnnotatedType(stored.source);
    const schema = registryTypeToConnectSchema(type);
    if (schema === undefined) return undefined;
    const [change, omit] = [this.#valueWriter(topic, schema, type, true), createNullFieldRemover(type)];
    const valueType = await withRegistryOutageAsError(this.#typeOfVersion(this.#subjectOf(topic, undefined), stored));
    this.#keep(topic, schema, (value) => omit(change(value)), valueType);
    return schema;
  }

  async #typeOfVersion(subject: string, stored: StoredSchema): Promise<ValueType<unknown>> {
    const { format, schemas } = this.#options;
    if (stored.source.schemaType !== format.type)
      throw new Error(`the schema of ${subject} is of the type ${stored.source.schemaType}, not ${format.type}`);
    return createRegistryValueType({ schemas, reader: undefined }, createSchemaWriter(stored));
  }

  #valueWriter(topic: string, schema: Schema, type: AnnotatedType, isInferred: boolean): (value: unknown) => unknown {
    const { replacesNull, warn } = this.#options;
    const onLostNull = (field: string): void =>
      warn(
        `The field ${field} of ${topic} is null, which its schema cannot keep. Readers get its default or empty value.`,
      );
    return registryValueWriter(schema, type, { replacesNull, isInferred, onLostNull });
  }

  #typeOf(subject: string, text: string): Promise<ValueType<unknown>> {
    const { format, registers, normalizes } = this.#options;
    const how = { register: registers, normalize: normalizes };
    if (format.type === "AVRO") return withRegistryOutageAsError(this.#registry.avro(subject, text, how));
    if (format.type === "JSON") return withRegistryOutageAsError(this.#registry.json(subject, text, how));
    return withRegistryOutageAsError(this.#registry.protobuf(subject, text, how));
  }

  #keep(topic: string, schema: Schema, change: (value: unknown) => unknown, type: ValueType<unknown>): Write {
    const write: Write = (value) => type.encode(change(value)) as Buffer;
    const ofSchema = this.#writers.get(schema) ?? new Map<string, Write>();
    this.#writers.set(schema, ofSchema.set(topic, write));
    return write;
  }

  #subjectOf(topic: string, schema: Schema | undefined): string {
    const { strategy, isKey } = this.#options;
    if (strategy === "TopicNameStrategy") return `${topic}-${isKey ? "key" : "value"}`;
    if (schema?.name === undefined) throw new Error(`The record's schema has no name, which ${strategy} needs.`);
    const record = schema.name.split(".").map(sanitizeName).join(".");
    return strategy === "RecordNameStrategy" ? record : `${topic}-${record}`;
  }
}

const protobufTextOf = (type: AnnotatedType): string => generateSchemaText("PROTOBUF", type, { dialect: "connect" });

const typeOfText = (schemaType: RegistryFormat["type"], schema: string): AnnotatedType =>
  schemaToAnnotatedType({ schemaType, schema, references: [], dependencies: new Map() });

function notThere(error: unknown): undefined {
  const { cause } = error as Error;
  if (RegistryError.is(cause) && statusOf(cause) === 404) return undefined;
  throw error;
}

const refusals: ReadonlySet<number> = new Set([409, 422]);

/** A registry that refuses a schema finds fault with the record. Everything else is an outage. */
export async function withRegistryOutageAsError<Result>(pending: Promise<Result>): Promise<Result> {
  try {
    return await pending;
  } catch (error) {
    if ((RegistryError.is(error) && refusals.has(statusOf(error))) || KafkaError.is(error)) throw error;
    throw new ConverterUnavailableError(messageWithCauses(error), { cause: error });
  }
}

/** The registry's codes begin with the status. */
function statusOf({ code }: RegistryError): number {
  return Number(String(code).slice(0, 3));
}

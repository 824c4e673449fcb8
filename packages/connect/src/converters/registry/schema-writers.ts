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
  acceptsLosses,
  createRegistryValueType,
  createSchemaWriter,
  readSchemaPrefix,
  type SchemaStore,
  type StoredSchema,
} from "@samsa/registry/values";
import type { Type } from "@samsa/values";
import { messageWithCauses } from "../../connect-error.ts";
import type { Schema } from "../../connector/index.ts";
import { ConverterUnavailableError } from "../converter.ts";
import { toPlainValue } from "../plain-forms.ts";
import type { RegistrationQueue } from "../registration-queue.ts";
import { hasAmbiguousName, hasSameTypes, widenSchema } from "./inferred-schema.ts";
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
  readonly registrations: RegistrationQueue;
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

interface RegisteredText {
  readonly text: string;
  readonly valueType: ValueType<unknown>;
}

interface VersionWriter {
  readonly write: Write;
  readonly type: ValueType<unknown>;
  /** Also works for a schema that spells the names of the version differently. */
  readonly mapperOf: (schema: Schema) => (value: unknown) => unknown;
}

const numberedTextsMax = 1000;
const cachedSubjectsMax = 100;
const loggedWarningsMax = 1000;

/** The types that Connect lacks, and that a registered schema keeps when it is extended. */
const keptTypes: Partial<Record<RegistryFormat["type"], (type: Type) => boolean>> = {
  AVRO: (type) => "digits" in type || type.kind === "uuid",
  PROTOBUF: (type) => type.kind === "numeric",
};

export class SchemaWriterCache {
  readonly #options: SchemaWriterCacheOptions;
  readonly #registry: Registry;
  readonly #writers = new WeakMap<Schema, Map<string, VersionWriter>>();
  /** The schemas of values that come without one, by topic. */
  readonly #inferred = new Map<string, Schema | undefined>();
  /** The topics and ids of the versions from which those schemas have grown. */
  readonly #usedVersions = new Set<string>();
  /** The topics whose Protobuf schema cannot be extended, because Connect has no type for a part of it. */
  readonly #unextendable = new Set<string>();
  /** Protobuf schemas by subject and text without their numbers. Each record may come with its own copy of a schema. */
  readonly #numberedTexts = new BoundedMap<string, RegisteredText>(numberedTextsMax);
  /** The versions of Protobuf subjects, until another one is the newest. Each version needs a request. */
  readonly #versions = new BoundedMap<string, readonly StoredSchema[]>(cachedSubjectsMax);
  readonly #loggedWarnings = new BoundedMap<string, true>(loggedWarningsMax);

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
    if (this.#reuseVersion(topic, known, fitting)) {
      // The writer exists, so a refused value throws before its schema is kept.
      const bytes = this.#write(topic, fitting, value, true);
      this.#inferred.set(topic, fitting);
      return bytes;
    }
    if (this.#unextendable.has(topic))
      throw new Error(
        `The value needs a new version of the schema ${this.#subjectOf(topic, undefined)}, whose fields would get other numbers. Register that version, and restart the connector.`,
      );
    return this.#inTurn(this.#subjectOf(topic, undefined), (stored) => this.#extend(topic, given, stored));
  }

  /** Returns whether the version of `known` also writes `fitting`. A new version would change the bytes of keys. */
  #reuseVersion(topic: string, known: Schema | undefined, fitting: Schema): boolean {
    const writer = known && this.#writers.get(known)?.get(topic);
    if (writer === undefined || !hasSameTypes(known, fitting)) return false;
    this.#keep(topic, fitting, writer.mapperOf, writer.type);
    return true;
  }

  /** Other tasks may have added fields, which the next version must keep. */
  async #extend(topic: string, given: unknown, stored: StoredSchema | undefined): Promise<Buffer> {
    const own = this.#inferred.get(topic);
    const losesName = (schema: Schema | undefined): boolean =>
      this.#options.format.type !== "JSON" &&
      schema !== undefined &&
      hasAmbiguousName(schema) &&
      // The value can show what a name such as `_2024` stands for.
      hasAmbiguousName(widenSchema(schema, toPlainValue(given, schema), true));
    if (stored?.source.schemaType !== this.#options.format.type || this.#usedVersions.has(`${topic} ${stored.id}`))
      return this.#writeWidened(topic, own, given);
    try {
      const newest = await this.#keepVersion(topic, stored);
      if (newest !== undefined && !losesName(newest) && !losesName(own)) {
        const bytes = await this.#writeWidened(topic, newest, given);
        this.#usedVersions.add(`${topic} ${stored.id}`);
        return bytes;
      }
    } catch (error) {
      // A refused value may still fit the task's own schema.
      if (error instanceof ConverterUnavailableError) throw error;
    }
    const bytes = await this.#writeWidened(topic, own, given);
    if (!this.#usedVersions.has(`${topic} ${stored.id}`))
      this.#warnOnce(
        `A task could not extend another writer's version of ${this.#subjectOf(topic, undefined)}, so the newest version can lack fields that records have. Register a schema with all fields first.`,
      );
    return bytes;
  }

  async #writeWidened(topic: string, known: Schema | undefined, given: unknown): Promise<Buffer> {
    const value = toPlainValue(given, known);
    const fitting = widenSchema(known, value, this.#options.format.type !== "JSON");
    this.#reuseVersion(topic, known, fitting);
    const bytes = await this.#write(topic, fitting, value, true);
    if (this.#options.isKey && !hasSameTypes(this.#inferred.get(topic) ?? known ?? fitting, fitting))
      this.#warnOnce(
        `A key needs a new version of ${this.#subjectOf(topic, undefined)}. Keys that are written again get other bytes, so they can change their partition and do not replace their earlier records. Register a schema with all fields first.`,
      );
    // Later values must not inherit the fields of a refused one.
    this.#inferred.set(topic, fitting);
    this.#usedVersions.add(`${topic} ${readSchemaPrefix(bytes, undefined).key}`);
    return bytes;
  }

  #write(topic: string, schema: Schema, value: unknown, isInferred: boolean): Buffer | Promise<Buffer> {
    const known = this.#writers.get(schema)?.get(topic)?.write;
    return known === undefined ? this.#register(topic, schema, isInferred).then((write) => write(value)) : known(value);
  }

  #inTurn<Result>(subject: string, register: (newest: StoredSchema | undefined) => Promise<Result>): Promise<Result> {
    const lookUp = (): Promise<StoredSchema | undefined> => this.#newestVersion(subject);
    return this.#options.registrations.run(subject, lookUp, (newest) => {
      if (this.#versions.get(subject)?.at(-1)?.id !== newest?.id) this.#versions.delete(subject);
      return register(newest);
    });
  }

  #warnOnce(message: string): void {
    if (!this.#loggedWarnings.has(message)) this.#options.warn(message);
    this.#loggedWarnings.set(message, true);
  }

  async #register(topic: string, schema: Schema, isInferred: boolean): Promise<Write> {
    const { format } = this.#options;
    const subject = this.#subjectOf(topic, schema);
    const type = connectSchemaToRegistryType(schema, format.decimals, isInferred ? keptTypes[format.type] : undefined);
    const numbered = format.type === "PROTOBUF" ? await this.#protobufText(subject, type, isInferred) : undefined;
    const text =
      numbered?.text ??
      generateSchemaText(format.type, type, {
        dialect: "connect",
        isNullable: format.type === "JSON" && schema.optional === true,
        // Only closed objects can get more fields later.
        isClosed: !format.isOpen || isInferred,
      });
    const written = typeOfText(format.type, text);
    const valueType = numbered?.valueType ?? (await this.#typeOf(subject, text));
    return this.#keep(topic, schema, (each) => this.#valueWriter(topic, each, written, isInferred), valueType);
  }

  async #protobufText(subject: string, type: AnnotatedType, hasTurn: boolean): Promise<RegisteredText> {
    const key = `${subject} ${protobufTextOf(type)}`;
    const known = this.#numberedTexts.get(key);
    if (known !== undefined) return known;
    const register = (): Promise<RegisteredText> => this.#registerNumbered(subject, type);
    const registered = await (hasTurn ? register() : this.#inTurn(subject, register));
    this.#numberedTexts.set(key, registered);
    return registered;
  }

  async #registerNumbered(subject: string, type: AnnotatedType): Promise<RegisteredText> {
    const versions = (await this.#protobufVersions(subject)).toReversed();
    const text = protobufTextOf(withFieldNumbers(type, versions));
    const own = typeOfText("PROTOBUF", text);
    // The registry allows changes such as that from int64 to bool.
    for (const [field, change] of findRetypedFields(own, versions))
      this.#warnOnce(
        `The field ${field} of ${subject} changes ${change}. If the registry accepts that, readers with another version of the schema can get wrong values.`,
      );
    // Until they are registered, another task can take the numbers.
    const valueType = await this.#typeOf(subject, text);
    this.#versions.delete(subject);
    const added = (await this.#protobufVersions(subject)).slice(versions.length);
    if (added.some((other) => hasOtherNumbers(own, other)))
      this.#options.warn(
        `Two versions of ${subject} were registered at the same time with different field numbers, so readers with one version get wrong values. Register a schema with all fields first.`,
      );
    return { text, valueType };
  }

  async #protobufVersions(subject: string): Promise<AnnotatedType[]> {
    const load = () => withRegistryOutageAsError(this.#options.schemas.versions(subject, registryRetryOptions));
    const stored = this.#versions.get(subject) ?? (await load().catch(notThere)) ?? [];
    this.#versions.set(subject, stored);
    return stored.flatMap(({ source }) => (source.schemaType === "PROTOBUF" ? [schemaToAnnotatedType(source)] : []));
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
    const type = schemaToAnnotatedType(stored.source, undefined, { writtenDecimals: this.#options.format.decimals });
    const schema = registryTypeToConnectSchema(type);
    if (schema === undefined) return undefined;
    const mapperOf: VersionWriter["mapperOf"] = (each) => {
      const [change, omit] = [this.#valueWriter(topic, each, type, true), createNullFieldRemover(type)];
      return (value) => omit(change(value));
    };
    const valueType = await withRegistryOutageAsError(this.#typeOfVersion(this.#subjectOf(topic, undefined), stored));
    this.#keep(topic, schema, mapperOf, valueType);
    return schema;
  }

  async #typeOfVersion(subject: string, stored: StoredSchema): Promise<ValueType<unknown>> {
    const { format, schemas } = this.#options;
    if (stored.source.schemaType !== format.type)
      throw new Error(`the schema of ${subject} is of the type ${stored.source.schemaType}, not ${format.type}`);
    return createRegistryValueType({ schemas, reader: undefined }, createSchemaWriter(stored));
  }

  #valueWriter(topic: string, schema: Schema, type: AnnotatedType, isInferred: boolean): (value: unknown) => unknown {
    const { replacesNull, format, warn } = this.#options;
    const onLoss = (path: readonly string[], loss: string): void =>
      warn(`${path.length === 0 ? "A key or value" : `The field ${path.join(".")}`} of ${topic} ${loss}.`);
    return registryValueWriter(schema, type, { replacesNull, isInferred, isJson: format.type === "JSON", onLoss });
  }

  #typeOf(subject: string, text: string): Promise<ValueType<unknown>> {
    const { format, registers, normalizes } = this.#options;
    const how = { register: registers, normalize: normalizes, [acceptsLosses]: true };
    if (format.type === "AVRO") return withRegistryOutageAsError(this.#registry.avro(subject, text, how));
    if (format.type === "JSON") return withRegistryOutageAsError(this.#registry.json(subject, text, how));
    return withRegistryOutageAsError(this.#registry.protobuf(subject, text, how));
  }

  #keep(topic: string, schema: Schema, mapperOf: VersionWriter["mapperOf"], type: ValueType<unknown>): Write {
    const change = mapperOf(schema);
    const write: Write = (value) => type.encode(change(value)) as Buffer;
    const ofSchema = this.#writers.get(schema) ?? new Map<string, VersionWriter>();
    this.#writers.set(schema, ofSchema.set(topic, { write, type, mapperOf }));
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

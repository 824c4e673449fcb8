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
  generateSchemaText,
  sanitizeName,
  schemaToAnnotatedType,
} from "@samsa/registry/types";
import type { SchemaStore } from "@samsa/registry/values";
import type { Type } from "@samsa/values";
import { messageWithCauses } from "../../connect-error.ts";
import type { Schema } from "../../connector/index.ts";
import { memoize } from "../../connector/memoize.ts";
import { ConverterUnavailableError } from "../converter.ts";
import { toPlainValue } from "../plain-forms.ts";
import { findRetypedFields, hasOtherNumbers, withFieldNumbers } from "./field-numbers.ts";
import { widenSchema } from "./inferred-schema.ts";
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
/** The last pending Protobuf registration of each subject, by the clock that the tasks of a worker share. */
const registrations = new WeakMap<object, Map<string, Promise<Write>>>();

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
    return Promise.resolve(this.#write(topic, fitting, value, true)).then((bytes) => {
      // Later values must not inherit the fields of a refused one.
      this.#inferred.set(topic, fitting);
      return bytes;
    });
  }

  #write(topic: string, schema: Schema, value: unknown, isInferred: boolean): Buffer | Promise<Buffer> {
    const known = this.#writers.get(schema)?.get(topic);
    return known === undefined ? this.#register(topic, schema, isInferred).then((write) => write(value)) : known(value);
  }

  /** Field numbers depend on the earlier versions, so the tasks of a worker register one after the other. */
  async #register(topic: string, schema: Schema, isInferred: boolean): Promise<Write> {
    const { format, registry } = this.#options;
    const register = (): Promise<Write> => this.#registerNow(topic, schema, isInferred);
    if (format.type !== "PROTOBUF") return register();
    const pending = memoize(registrations, registry.world?.clock ?? this, () => new Map<string, Promise<Write>>());
    const subject = this.#subjectOf(topic, schema);
    const own = pending.get(subject)?.then(register, register) ?? register();
    pending.set(subject, own);
    return own.finally(() => {
      if (pending.get(subject) === own) pending.delete(subject);
    });
  }

  async #registerNow(topic: string, schema: Schema, isInferred: boolean): Promise<Write> {
    const { format } = this.#options;
    const subject = this.#subjectOf(topic, schema);
    const type = connectSchemaToRegistryType(schema, format.decimals, isInferred ? keptTypes[format.type] : undefined);
    const text =
      format.type === "PROTOBUF"
        ? await this.#protobufText(subject, type)
        : generateSchemaText(format.type, type, {
            dialect: "connect",
            isNullable: format.type === "JSON" && schema.optional === true,
            // Only closed objects can get more fields later.
            isClosed: !format.isOpen || isInferred,
          });
    const change = this.#valueWriter(topic, schema, typeOfText(format.type, text), isInferred);
    return this.#keep(topic, schema, change, await this.#typeOf(subject, text));
  }

  async #protobufText(subject: string, type: AnnotatedType): Promise<string> {
    const textOf = (each: AnnotatedType): string => generateSchemaText("PROTOBUF", each, { dialect: "connect" });
    const key = `${subject} ${textOf(type)}`;
    const known = this.#numberedTexts.get(key);
    if (known !== undefined) return known;
    const versions = await this.#protobufVersions(subject);
    const text = textOf(withFieldNumbers(type, versions.toReversed()));
    const newest = versions.at(-1);
    // The registry allows changes such as that from int64 to bool.
    for (const [field, change] of newest ? findRetypedFields(typeOfText("PROTOBUF", text), newest) : [])
      this.#options.warn(
        `The field ${field} of ${subject} changes ${change}. If the registry accepts that, readers with another version of the schema can get wrong values.`,
      );
    // Until they are registered, another task can take the numbers.
    await this.#typeOf(subject, text);
    const own = typeOfText("PROTOBUF", text);
    const added = (await this.#protobufVersions(subject)).slice(versions.length);
    if (added.some((other) => hasOtherNumbers(own, other)))
      this.#options.warn(
        `Two versions of ${subject} were registered at the same time with different field numbers, so readers with one version get wrong values. Register a schema with all fields first.`,
      );
    this.#numberedTexts.set(key, text);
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

  async #readNewest(topic: string): Promise<void> {
    const subject = this.#subjectOf(topic, undefined);
    const stored = await withRegistryOutageAsError(
      this.#options.schemas.version(subject, "latest", registryRetryOptions),
    ).catch(notThere);
    const type = stored && schemaToAnnotatedType(stored.source);
    const schema = type && registryTypeToConnectSchema(type);
    if (type !== undefined && schema !== undefined) {
      const [change, omit] = [this.#valueWriter(topic, schema, type, true), createNullFieldRemover(type)];
      this.#keep(topic, schema, (value) => omit(change(value)), await this.#typeOf(subject, undefined));
    }
    if (schema === undefined && stored?.source.schemaType === "PROTOBUF") this.#unextendable.add(topic);
    this.#inferred.set(topic, schema);
  }

  #valueWriter(topic: string, schema: Schema, type: AnnotatedType, isInferred: boolean): (value: unknown) => unknown {
    const { replacesNull, warn } = this.#options;
    const onLostNull = (field: string): void =>
      warn(
        `The field ${field} of ${topic} is null, which its schema cannot keep. Readers get its default or empty value.`,
      );
    return registryValueWriter(schema, type, { replacesNull, isInferred, onLostNull });
  }

  #typeOf(subject: string, text: string | undefined): Promise<ValueType<unknown>> {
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

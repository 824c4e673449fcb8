/**
 * Typed keys and values whose schemas are in a registry, for producers, consumers and streams.
 *
 * ```ts
 * const registry = new Registry({ url: "http://localhost:8081" });
 * const producer = kafka.producer({ value: await registry.avro<Order>("orders-value", schema) });
 * ```
 */

import type { SchemaValueType, StandardSchema, ValueType } from "@samsa/client";
import { loggerFromOptions } from "@samsa/client/internals";
import { type Clock, createRealWorld, type Logger } from "@samsa/env";
import { RegistryApi } from "./client/registry-api.ts";
import { RegistryError } from "./client/registry-error.ts";
import { type RegistryOptions, resolveRegistryOptions } from "./client/registry-options.ts";
import { SchemaStore, type StoredSchema } from "./client/schema-store.ts";
import { parseQualifiedSubject } from "./records/subject-name.ts";
import { toPortableSchemaText } from "./schemas/json-text.ts";
import type { SchemaReference, SchemaType } from "./schemas/schema.ts";
import { createRegistryValueType } from "./values/registry-value.ts";
import { acceptsLosses, createSchemaWriter } from "./values/schema-writer.ts";
import { convertStandardSchema, isStandardSchema, withStandardSchema } from "./values/standard-schema.ts";

/** How a schema is registered, and how records name it. */
export interface SchemaOptions {
  /** The schemas of other subjects that this one uses. */
  readonly references?: readonly SchemaReference[];
  /**
   * Whether a schema that is new to the subject is registered, which is the default. With false it must be there
   * already.
   */
  readonly register?: boolean;
  /** Whether schemas are normalized, so that insignificant order is ignored. False by default. */
  readonly normalize?: boolean;
  /**
   * Whether records name the schema in a header, by its GUID, and not before the value. Readers must know this newer
   * form, as all of Samsa's do. False by default.
   */
  readonly inHeader?: boolean;
}

/** The options of `registry.protobuf`. */
export interface MessageOptions extends SchemaOptions {
  /** The name of the message, if it is not the first one of the schema. */
  readonly message?: string;
}

/** A schema registry: Samsa's, Confluent's, or any other with the same API. */
export class Registry {
  readonly #api: RegistryApi;
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** By context, because each has its own ids. */
  readonly #stores = new Map<string, SchemaStore>();

  /** Does not connect yet. Throws KafkaError if an option is invalid. */
  constructor(options: RegistryOptions) {
    const logger = loggerFromOptions(options);
    const settings = resolveRegistryOptions(options);
    const world = options.world ?? createRealWorld({ logger });
    this.#api = new RegistryApi(world, logger, settings);
    this.#clock = world.clock;
    this.#logger = logger;
  }

  /**
   * Values of an Avro schema, which is registered under the subject. Without a schema, it is the subject's newest one.
   * What was written with other versions is read as this one. `Input` is the type for writers, if they omit fields
   * that have a default.
   * @example
   * const orders = kafka.topic("orders", { value: await registry.avro<Order>("orders-value") });
   */
  avro<T, Input = unknown>(
    subject: string,
    schema?: string | object,
    options: SchemaOptions = {},
  ): Promise<SchemaValueType<T, Input>> {
    return this.#value(subject, "AVRO", schema, options);
  }

  /**
   * Values of a JSON Schema, which are checked when they are written and when they are read. A schema of zod or another
   * Standard Schema is registered as a JSON Schema, and checks the values itself.
   */
  json<T, Input = unknown>(
    subject: string,
    schema?: string | StandardSchema<T, Input> | object,
    options: SchemaOptions = {},
  ): Promise<SchemaValueType<T, Input>> {
    if (isStandardSchema<T>(schema)) return this.#standardValue(subject, schema, options);
    return this.#value(subject, "JSON", schema, options);
  }

  /** Values of a message of a Protobuf schema. Fields have their names in JSON, such as `customerId`. */
  protobuf<T, Input = unknown>(
    subject: string,
    schema?: string,
    options: MessageOptions = {},
  ): Promise<SchemaValueType<T, Input>> {
    return this.#value(subject, "PROTOBUF", schema, options);
  }

  /**
   * Reads every record by the schema that it names, whatever its format. It cannot write. With `exactNumbers`, a number
   * in a value of a JSON Schema is a `JSON.rawJSON` object if a double would change it.
   */
  value<T = unknown>({ exactNumbers = false }: { readonly exactNumbers?: boolean } = {}): ValueType<T> {
    return createRegistryValueType(
      { schemas: this.#storeOf(""), reader: undefined, logger: this.#logger, exactNumbers },
      undefined,
    );
  }

  #storeOf(subject: string): SchemaStore {
    const { context } = parseQualifiedSubject(subject);
    const store = this.#stores.getOrInsertComputed(context, () => new SchemaStore(this.#api, this.#clock, context));
    return store;
  }

  async #standardValue<T>(subject: string, schema: StandardSchema<T>, options: SchemaOptions): Promise<ValueType<T>> {
    const converted = convertStandardSchema(schema);
    if (converted === undefined)
      this.#logger.warn(
        `The library of the schema for ${subject} cannot convert it to a JSON Schema, so the registry does not know its fields. Use zod 4.2 or later, or pass a JSON Schema`,
      );
    try {
      // The library reads values with the fields of later versions, which a closed JSON Schema would refuse.
      const type = await this.#value(subject, "JSON", converted?.text ?? schema, options, { checksReads: false });
      return withStandardSchema(type, schema, converted?.writes ?? "input");
    } catch (error) {
      if (!RegistryError.is(error)) throw error;
      // The subject may hold the library's unconverted object, and then may accept no real schema.
      const earlier = await this.#value<T>(subject, "JSON", schema, { ...options, register: false }).catch(() =>
        Promise.reject(error),
      );
      this.#logger.warn(
        `The subject ${subject} has the internals of a schema library, so no field is checked. Set its compatibility to NONE for one start`,
        { error: error.message },
      );
      return earlier;
    }
  }

  async #value<T>(
    subject: string,
    schemaType: SchemaType,
    given: string | object | undefined,
    options: MessageOptions,
    { checksReads = true }: { readonly checksReads?: boolean } = {},
  ): Promise<ValueType<T>> {
    const retry = { forMs: this.#api.timeoutMs };
    const schemas = this.#storeOf(subject);
    const stored =
      given === undefined
        ? await schemas.version(subject, "latest", retry)
        : await this.#registered(
            subject,
            schemaType,
            typeof given === "string" ? toPortableSchemaText(schemaType, given) : JSON.stringify(given),
            options,
          );
    const { source } = stored;
    if (source.schemaType !== schemaType)
      throw new Error(`the schema of ${subject} is of the type ${source.schemaType}, not ${schemaType}`);
    schemas.warnOfReplacedReferences(stored, subject);
    // The registry's text must not be replaced by that of the program.
    if (!schemas.has(stored.id)) schemas.add(stored);
    // Stores of streams have values of all versions, and read them without waiting.
    await schemas.loadVersions(subject, retry);
    const reader = checksReads ? { source, messageName: options.message } : undefined;
    const guid = options.inHeader === true ? await this.#guidOf(stored, schemas) : undefined;
    const registered = schemas.get(stored.id).source;
    const losses = acceptsLosses in options ? "accept" : "refuse";
    const writer = createSchemaWriter(stored, { guid, message: options.message, registered, losses });
    return createRegistryValueType({ schemas, reader, refusesLosses: true }, writer);
  }

  /** Not every registry returns it when a schema is registered. */
  async #guidOf({ id, guid }: StoredSchema, schemas: SchemaStore): Promise<string> {
    if (guid !== undefined) return guid;
    const retry = { forMs: this.#api.timeoutMs };
    const response = (await this.#api.request("GET", schemas.pathOf(id), retry)) as { readonly guid?: string };
    if (response.guid === undefined)
      throw new Error(
        "this registry does not support schema GUIDs, which are required to identify a schema in a header",
      );
    return response.guid;
  }

  async #registered(
    subject: string,
    schemaType: SchemaType,
    schema: string,
    { references = [], register = true, normalize = false }: SchemaOptions,
  ): Promise<StoredSchema> {
    const retry = { forMs: this.#api.timeoutMs };
    const { dependencies, replacedReferences } = await this.#storeOf(subject).dependencies(references, retry);
    const source = { schemaType, schema, references, dependencies };
    const path = `/subjects/${encodeURIComponent(subject)}${register ? "/versions" : ""}`;
    const body = { schema, ...(schemaType === "AVRO" ? {} : { schemaType }), references };
    const response = await this.#api.request("POST", `${path}${normalize ? "?normalize=true" : ""}`, retry, body);
    const { id, guid } = response as { readonly id: number; readonly guid?: string };
    return { id, guid, source, replacedReferences };
  }
}

/** Converters turn values into the bytes of records and back. */
import type { RecordOrigin } from "@samsa/client";
import type { World } from "@samsa/env";
import type { DecimalEncoding } from "@samsa/values";
import type { Data, SettingDefinitions, SettingRules, Settings } from "../connector/index.ts";
import type { RegistrationQueue } from "./registration-queue.ts";

export interface Converter {
  /** How it writes structs; undefined if it cannot. */
  readonly structs?: {
    /** Readers get the schema, with its names. */
    readonly hasSchema: boolean;
    /** Whether it replaces characters in the names of fields. */
    readonly sanitizesNames?: boolean;
    /** The items of lists lose the names of their schemas. */
    readonly dropsItemNames?: boolean;
    readonly decimals: DecimalEncoding;
  };
  toBytes(topic: string, data: Data): Buffer | null | Promise<Buffer | null>;
  /** `header` returns the record's last header of this name. Throws if the bytes are not in this format. */
  fromBytes(topic: string, bytes: Buffer | null, header?: RecordOrigin["header"]): Data | Promise<Data>;
}

export interface ConverterContext {
  readonly isKey: boolean;
  readonly world: World;
  /** Shared by the converters of a worker. */
  readonly registrations?: RegistrationQueue | undefined;
  /** A custom connector or transform can have made the values, so a number need not stand for the digits of JSON. */
  readonly hasCustomCode?: boolean;
}

/** What a converter needs cannot be reached, such as a schema registry. The record is not to blame. */
export class ConverterUnavailableError extends Error {
  override readonly name = "ConverterUnavailableError";
}

export interface ConverterPlugin {
  /** The short name, and the Java classes that it replaces. */
  readonly names: readonly [string, ...string[]];
  readonly doc: string;
  readonly config: SettingDefinitions;
  readonly rules?: SettingRules;
  readonly create: (config: Settings<SettingDefinitions>, use: ConverterContext) => Converter;
}

export function defineConverterPlugin<const Definitions extends SettingDefinitions>(plugin: {
  readonly names: readonly [string, ...string[]];
  readonly doc: string;
  readonly config: Definitions;
  readonly rules?: SettingRules;
  readonly create: (config: Settings<Definitions>, use: ConverterContext) => Converter;
}): ConverterPlugin {
  return plugin as unknown as ConverterPlugin;
}

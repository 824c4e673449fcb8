/**
 * Reports keys to which the first release gave another form, once for each topic.
 *
 * Their rows cannot be renamed, because the former key may be that of another row, as with a rounded number.
 */
import { isPlainObject, isRawJsonNumber } from "@samsa/values";
import type { ConnectorConfiguration } from "../../configuration/connector-configuration.ts";
import type { Data, SourceOffset, SourcePartition } from "../../connector/index.ts";
import { logicalTypeNames } from "../../connector/logical-names.ts";
import { decimalScaleOf, decimalToBytes } from "../../converters/decimals.ts";
import { isDate } from "../../converters/plain-forms.ts";
import type { ConnectRecord } from "../../transforms/index.ts";
import { type KeyFormatTrackerOptions, settingsMatchingPattern } from "./key-formats.ts";

const upgradedKeys = (topic: string): string =>
  `Samsa's first release gave some keys of ${topic} another form, such as a rounded number or another result of Cast or TimestampConverter. If it has written such rows, copies may have them twice and keep deleted ones. Delete the rows that this connector has written, and reset the offsets.`;

export class UpgradedKeyChecker {
  readonly #options: KeyFormatTrackerOptions;
  readonly #convertsValues: boolean;
  readonly #found = new Set<string>();
  readonly #unreported: string[] = [];

  constructor(options: KeyFormatTrackerOptions) {
    this.#options = options;
    const types = settingsMatchingPattern(options.configuration, /^transforms\..*\.type$/);
    this.#convertsValues = types.some(([, type = ""]) => /Cast|TimestampConverter|MaskField/i.test(type));
  }

  /** `changed`: the result of the transforms. `isRevised`: whether a converter gave a part of its key another form. */
  add(given: ConnectRecord, changed: ConnectRecord, isRevised: (part: Data) => boolean): void {
    if (this.#found.has(given.topic)) return;
    const results: unknown[] = [];
    if (this.#convertsValues && changed.key !== given.key)
      this.#options.configuration.transform(given, undefined, (result) => results.push(result));
    if (!hasPart(changed.key, (part) => results.includes(part.value) || isRevised(part))) return;
    this.#found.add(given.topic);
    this.#unreported.push(given.topic);
  }

  /** Returns what is to be stored. */
  take(report: (problem: string) => void): { readonly partition: SourcePartition; readonly offset: SourceOffset }[] {
    return this.#unreported.splice(0).flatMap((topic) => {
      const partition = { ...this.#options.owner, upgradedKeysOf: topic };
      if (this.#options.offsetOf(partition) !== undefined) return [];
      report(upgradedKeys(topic));
      return [{ partition, offset: {} }];
    });
  }
}

/** A custom source can yield an object that refers to itself and has a `toJSON`. */
const depthMax = 4;

function hasPart(data: Data, matches: (part: Data) => boolean, depth = 0): boolean {
  const { schema, value } = data;
  if (matches(data)) return true;
  if (depth === depthMax || !(Array.isArray(value) || isPlainObject(value))) return false;
  return Object.entries(value).some(([name, item]) => {
    const inner = schema?.fields?.find(({ field }) => field === name) ?? schema?.items ?? schema?.values;
    return hasPart({ schema: inner, value: item }, matches, depth + 1);
  });
}

/**
 * The first release rounded long numbers, and its JSON had a Date as `{}`, NaN as null, and -0 as 0. In Protobuf it
 * wrote no negative scale.
 */
export function isWrittenDifferently({ schema, value }: Data, { keyFormat }: ConnectorConfiguration): boolean {
  if (schema?.name === logicalTypeNames.decimal) return /protobuf/.test(keyFormat) && decimalScaleOf(schema) < 0;
  if (typeof value !== "number") return isRawJsonNumber(value) || isDate(value);
  if (/json-schema/.test(keyFormat) && Math.abs(value) > Number.MAX_SAFE_INTEGER) return true;
  return (!Number.isFinite(value) || Object.is(value, -0)) && !/avro|protobuf/.test(keyFormat);
}

/** The first release read JSON numbers as doubles, also decimals, and gave a binary float32 the digits of a double. */
export function isReadDifferently(
  { schema, value }: Data,
  given: ConnectRecord,
  keyBytes: Buffer | null,
  { keyFormat, plugin }: ConnectorConfiguration,
): boolean {
  if (isRawJsonNumber(value)) return true;
  if (/avro|protobuf/.test(keyFormat)) {
    // The sinks themselves find the former name of a float that is a column of the key.
    const isNested = typeof value === "object" && value !== null && (Array.isArray(value) || value !== given.key.value);
    return isNested && isPartOf(given.key, value) && hasPart({ schema, value }, isShortenedFloat);
  }
  if (schema?.name !== logicalTypeNames.decimal || typeof value !== "string") return false;
  // In a column of numbers, 12.3 equals 12.30.
  const compared = plugin.name === "postgresql-sink" ? value.replace(/\.0*$|(?<=\.\d+)0+$/, "") : value;
  if (String(Number(value)) === compared || keyBytes === null || !isPartOf(given.key, value)) return false;
  const scale = decimalScaleOf(schema);
  try {
    return !keyBytes.includes(`"${decimalToBytes(value, scale).toString("base64")}"`);
  } catch {
    // Only a JSON number can have more digits than its scale.
    return true;
  }
}

const isPartOf = (key: Data, part: unknown): boolean => hasPart(key, ({ value }) => value === part);

const isShortenedFloat = ({ schema, value }: Data): boolean =>
  schema?.type === "float" && typeof value === "number" && !Object.is(Math.fround(value), value);

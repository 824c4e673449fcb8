/**
 * In a connector of the first release, reports each topic once whose keys are not known to have the same form as then.
 *
 * Their rows cannot be renamed, because the former key may be that of another row, as with a rounded number.
 */
import { isPlainObject } from "@samsa/values";
import type { Data, SourceOffset, SourcePartition } from "../../connector/index.ts";
import { unusualKeyTypes, valueTypeOfConnectData } from "../../connector/types.ts";
import type { ConnectRecord } from "../../transforms/index.ts";
import { getStructFieldData } from "../../transforms/structs.ts";
import type { KeyFormatTrackerOptions } from "./key-formats.ts";

const upgradedKeys = (topic: string, cause: string): string =>
  `The keys of ${topic} may have had another form in Samsa's first release, because of ${cause}. Ignore this if that release never ran the connector, as when it comes from Kafka Connect. Before you delete anything, check whether the copy has rows twice or keeps deleted ones. If so, delete what this connector has written, and reset the offsets.`;

type FieldCheck = (field: Data, name?: string) => boolean;

export class UpgradedKeyChecker {
  readonly #options: KeyFormatTrackerOptions;
  readonly #found = new Set<string>();
  readonly #unreported: (readonly [topic: string, cause: string])[] = [];

  constructor(options: KeyFormatTrackerOptions) {
    this.#options = options;
  }

  /** `key`: that of `given` after the transforms. */
  add(given: ConnectRecord, key: Data, isOrdinary: FieldCheck = isOrdinaryKeyField): void {
    if (this.#found.has(given.topic)) return;
    const transform = this.#options.configuration.keyConversion(given, key);
    const cause = transform === undefined ? findUnusualPart(key, isOrdinary) : `the transform ${transform}`;
    if (cause === undefined) return;
    this.#found.add(given.topic);
    this.#unreported.push([given.topic, cause]);
  }

  /** Returns what is to be stored. */
  take(report: (problem: string) => void): { readonly partition: SourcePartition; readonly offset: SourceOffset }[] {
    return this.#unreported.splice(0).flatMap(([topic, cause]) => {
      const partition = { ...this.#options.owner, upgradedKeysOf: topic };
      if (this.#options.offsetOf(partition) !== undefined) return [];
      report(upgradedKeys(topic, cause));
      return [{ partition, offset: {} }];
    });
  }
}

function findUnusualPart(key: Data, isOrdinary: FieldCheck): string | undefined {
  const { value } = key;
  if (!isPlainObject(value) || "toJSON" in value || (valueTypeOfConnectData(key)?.kind ?? "struct") !== "struct")
    return isOrdinary(key) ? undefined : "their type";
  const name = Object.keys(value).find((each) => !isOrdinary(getStructFieldData(key, each), each));
  return name === undefined ? undefined : `their field ${name}`;
}

/** Text, integers, booleans, bytes and plain decimals. UUIDs, dates and times are among the first two. */
export function isOrdinaryKeyField(field: Data): boolean {
  const { schema, value = null } = field;
  const type = schema?.logical ?? valueTypeOfConnectData(field);
  if (type && (unusualKeyTypes.has(type) || type.kind === "union" || type.kind === "float32")) return false;
  if (type?.kind === "decimal" && type.scale < 0) return false;
  if (typeof value === "object")
    return value === null || ArrayBuffer.isView(value) || schema?.name === "io.debezium.data.VariableScaleDecimal";
  if (typeof value !== "number") return ["string", "bigint", "boolean"].includes(typeof value);
  if (value === 0) return Object.is(value, 0) && schema?.name !== "io.debezium.time.Year";
  return Number.isSafeInteger(type?.kind === "decimal" || type?.kind === "numeric" ? Math.trunc(value) : value);
}

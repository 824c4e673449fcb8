/**
 * Finds changed settings that give the rows of a database other key bytes, so that copies have them twice.
 *
 * The formats are stored by topic and not by connector, since a topic keeps its records when offsets are reset.
 */
import { createHash } from "node:crypto";
import { printType } from "@samsa/values";
import type { ConnectorConfiguration } from "../configuration/connector-configuration.ts";
import type { Schema, SourceOffset, SourcePartition } from "../connector/index.ts";
import { encodedTypeOf } from "../connector/types.ts";
import { isChangeEvent } from "../transforms/debezium-unwrap.ts";
import type { ConnectRecord } from "../transforms/index.ts";

/** Takes the place of a connector's name in `connect-offsets`. */
export const keyFormatsOwner = "samsa/keys";

/** Settings that can change the type of a key. Sources themselves handle ALTER TABLE and `message.key.columns`. */
const typeSetting = /^(?:transforms|predicates)\b|\.(?:handling|precision)\.mode$/;

export const changedKeyFormat = (topic: string): string =>
  `The keys of ${topic} have another format since key.converter, a transform or a type's mode has changed, so copies may have rows twice. Delete the topic and its rows in the sinks, and reset the offsets.`;

export interface KeyFormat {
  readonly topic: string;
  readonly partition: SourcePartition;
  readonly offset: SourceOffset;
  /** Earlier records of the topic have other key bytes for the same row. */
  readonly isChanged: boolean;
}

const hashOf = (text: string): string => createHash("sha256").update(text).digest("base64url").slice(0, 16);

export class KeyFormats {
  readonly #configuration: ConnectorConfiguration;
  readonly #offsetOf: (partition: SourcePartition) => SourceOffset | undefined;
  readonly #settings: string;
  /** The last key schema of each route. */
  readonly #schemas = new Map<string, Schema | undefined>();
  readonly #stored = new Map<string, SourceOffset>();
  readonly #unstored: KeyFormat[] = [];

  constructor(
    configuration: ConnectorConfiguration,
    offsetOf: (partition: SourcePartition) => SourceOffset | undefined,
  ) {
    this.#configuration = configuration;
    this.#offsetOf = offsetOf;
    const { written, converters } = configuration;
    const names = Object.keys(written).filter((name) => typeSetting.test(name));
    const settings = names.toSorted().map((name) => [name, configuration.hide(written[name] ?? "")]);
    this.#settings = hashOf(JSON.stringify([settings, converters.key.structs?.decimals]));
  }

  /** `changed`: the result of the transforms. */
  add(given: ConnectRecord, { topic, key }: ConnectRecord): void {
    if ((key.value ?? null) === null || !isChangeEvent(given.value)) return;
    const route = `${given.topic} ${topic}`;
    if (this.#schemas.has(route) && this.#schemas.get(route) === key.schema) return;
    this.#schemas.set(route, key.schema);
    const { keyFormat: format, converters } = this.#configuration;
    const decimals = converters.key.structs?.decimals ?? "text";
    const type = hashOf(printType(encodedTypeOf(key.schema, { decimals })));
    const partition = { topic, from: given.topic };
    const offset = { format, type, settings: this.#settings };
    const earlier = this.#stored.get(route) ?? this.#offsetOf(partition);
    if (earlier?.format === format && earlier.type === type && earlier.settings === offset.settings) return;
    const isChanged =
      earlier !== undefined &&
      (earlier.format !== format || (earlier.type !== type && earlier.settings !== offset.settings));
    this.#stored.set(route, offset);
    this.#unstored.push({ topic, partition, offset, isChanged });
  }

  /** Returns the formats that are new since the last call. */
  take(): KeyFormat[] {
    return this.#unstored.splice(0);
  }
}

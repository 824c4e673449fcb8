/**
 * Finds rows whose key is not the one that they had before, so that copies have them twice or miss their deletion.
 *
 * The format of keys is stored for each topic and not for its connector, since topics and targets keep their rows when
 * offsets are reset or connectors are replaced. Only hashes are stored, and none of a row's values.
 */
import { createHash } from "node:crypto";
import { createProblem, type Problem } from "@samsa/health/problems";
import { isPlainObject } from "@samsa/values";
import type { ConnectorConfiguration } from "../configuration/connector-configuration.ts";
import type { SourceOffset, SourcePartition } from "../connector/index.ts";
import { memoize } from "../connector/memoize.ts";
import { noteKeys } from "../storage/notes.ts";
import type { ConnectRecord } from "../transforms/index.ts";

export type SourceOffsetLookup = (partition: SourcePartition) => SourceOffset | undefined;

/** One cause of other keys. It counts if both have changed, since a setting need not apply to every topic. */
type KeyAspect = readonly [settings: unknown, effect: unknown];

export interface RecordKeySample {
  readonly given: ConnectRecord;
  /** The result of the transforms. */
  readonly changed: ConnectRecord;
  /** The format is only examined again for another version, such as another schema. */
  readonly version: unknown;
  /** What the keys of all rows have in common, such as their fields or the id of their schema. */
  frame(): string;
  aspects(): Readonly<Record<string, KeyAspect>>;
}

export interface KeyFormat {
  readonly topic: string;
  readonly partition: SourcePartition;
  readonly offset: SourceOffset;
  readonly earlier: SourceOffset | undefined;
}

interface Route {
  readonly partition: SourcePartition;
  stored: SourceOffset | undefined;
  isWritten?: true;
  /** The last examined version, for rows with a key, rows without one, and deletions. */
  readonly versions: Map<string, unknown>;
}

export const shortJsonHash = (value: unknown): string =>
  createHash("sha256")
    .update(JSON.stringify([value]))
    .digest("base64url")
    .slice(0, 16);

export const describeKeyFields = (key: unknown): string =>
  isPlainObject(key) ? `{${Object.keys(key)}}` : (key ?? null) === null ? "null" : "";

/** A zero and the id of the schema. */
export const registryPrefixBytes = 5;

export function settingsMatchingPattern({ written, hide }: ConnectorConfiguration, pattern: RegExp): string[][] {
  const names = Object.keys(written).filter((name) => pattern.test(name));
  return names.toSorted().map((name) => [name, hide(written[name] ?? "")]);
}

const unkeyedDeletions = (topic: string): Problem =>
  createProblem(
    "key-missing",
    topic,
    `A transform such as ValueToKey gives the rows of ${topic} a key that their deletions lack, so copies may keep deleted rows. Remove that transform, and set message.key.columns in the source.`,
  );

export interface KeyFormatTrackerOptions {
  readonly configuration: ConnectorConfiguration;
  readonly offsetOf: SourceOffsetLookup;
  /** Undefined for a source. */
  readonly target?: string;
}

export interface KeyFormatChanges {
  /** To be stored. */
  readonly formats: readonly KeyFormat[];
  /** The topics whose earlier rows may have other keys. */
  readonly changedTopics: readonly string[];
  readonly problems: readonly Problem[];
}

export class KeyFormatTracker {
  readonly #options: KeyFormatTrackerOptions;
  readonly #transforms: unknown;
  readonly #routes = new Map<string, Route>();
  readonly #unstored = new Map<Route, KeyFormat>();
  readonly #changedTopics = new Set<string>();
  readonly #problems = new Set<Problem>();

  constructor(options: KeyFormatTrackerOptions) {
    this.#options = options;
    this.#transforms = settingsMatchingPattern(options.configuration, /^(?:transforms|predicates)\b/);
  }

  add(sample: RecordKeySample): void {
    const { given, changed, version } = sample;
    const { topic } = changed;
    // A concatenated name is hashed again for each record.
    const name = given.topic === topic ? topic : `${given.topic} ${topic}`;
    const route = memoize(this.#routes, name, (): Route => {
      const partition = noteKeys.keyFormat(topic, given.topic, this.#options.target);
      return { partition, stored: this.#options.offsetOf(partition), versions: new Map() };
    });
    const hasKey = (changed.key.value ?? null) !== null;
    const isDeletion = (changed.value.value ?? null) === null;
    const kind = isDeletion ? "deletion" : hasKey ? "key" : "no key";
    const { partition, stored: earlier, versions } = route;
    if (versions.has(kind) && versions.get(kind) === version) return;
    if (isDeletion && (earlier === undefined || (given.key.value ?? null) === null)) return;
    versions.set(kind, version);
    const aspects = { ...sample.aspects(), steps: [this.#transforms, this.#options.configuration.keySteps(given)] };
    const offset: Record<string, string> = { frame: shortJsonHash(sample.frame()) };
    let isChanged = false;
    for (const [name, [settings, effect]] of Object.entries(aspects)) {
      const ofSettings = `${name}.settings`;
      offset[name] = shortJsonHash(effect);
      offset[ofSettings] = shortJsonHash(settings);
      isChanged ||= earlier !== undefined && [name, ofSettings].every((each) => earlier[each] !== offset[each]);
    }
    if (isChanged) this.#changedTopics.add(topic);
    else if (isDeletion && earlier?.frame !== offset.frame && earlier?.steps !== offset.steps)
      this.#problems.add(unkeyedDeletions(topic));
    // Only a row with a key shows all that the transforms do.
    const stored = earlier === undefined || (!isDeletion && (hasKey || isChanged)) ? offset : earlier;
    // Each task stores it once, since it is deleted when a topic is empty.
    if (route.isWritten && shortJsonHash(stored) === shortJsonHash(earlier)) return;
    route.stored = stored;
    route.isWritten = true;
    const first = this.#unstored.get(route) ?? { earlier };
    this.#unstored.set(route, { topic, partition, offset: stored, earlier: first.earlier });
  }

  /** The partitions of the formats that this task has written, or is going to write. */
  get partitions(): SourcePartition[] {
    return [...this.#routes.values()].flatMap(({ partition, isWritten }) => (isWritten ? [partition] : []));
  }

  /** Returns what is new since the last call. */
  take(): KeyFormatChanges {
    const findings = {
      formats: [...this.#unstored.values()],
      changedTopics: [...this.#changedTopics],
      problems: [...this.#problems],
    };
    for (const each of [this.#unstored, this.#changedTopics, this.#problems]) each.clear();
    return findings;
  }
}

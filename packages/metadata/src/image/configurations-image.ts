/**
 * Dynamic configuration by resource, from ConfigRecords: only keys that are set explicitly. Cluster-wide broker
 * defaults belong to the broker resource named "".
 */
import { configResourceType } from "@samsa/protocol";
import type { ConfigRecord } from "@samsa/protocol/messages/config-record";
import { type ConfigScope, configKeysOfScope } from "../configuration/keys/config-definition.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { SortedMap } from "./sorted-map.ts";

/** The configuration keys of each resource type. */
export const configScopeByResourceType: ReadonlyMap<number, ConfigScope> = new Map([
  [configResourceType.topic, "topic"],
  [configResourceType.broker, "broker"],
  [configResourceType.group, "group"],
  [configResourceType["client-metrics"], "client-metrics"],
]);

export interface ConfigurationImage {
  readonly resourceType: number;
  readonly resourceName: string;
  /** Key → value, sorted by key. Never empty. */
  readonly properties: ReadonlyMap<string, string>;
}

const noProperties: ReadonlyMap<string, string> = new Map();

export class ConfigurationsImage {
  readonly byResource: SortedMap<string, ConfigurationImage>;

  constructor(byResource: SortedMap<string, ConfigurationImage>) {
    this.byResource = byResource;
  }

  /** Empty when nothing is set for the resource. */
  properties(type: number, name: string): ReadonlyMap<string, string> {
    return this.byResource.get(resourceKey(type, name))?.properties ?? noProperties;
  }

  resources(): IterableIterator<ConfigurationImage> {
    return this.byResource.values();
  }

  *records(): IterableIterator<MetadataRecord> {
    for (const { resourceType, resourceName, properties } of this.byResource.values()) {
      for (const [name, value] of properties) yield configRecord(resourceType, resourceName, name, value);
    }
  }

  withResources(byResource: ReadonlyMap<string, ConfigurationImage | undefined>): ConfigurationsImage {
    return byResource.size === 0 ? this : new ConfigurationsImage(this.byResource.withChanges(byResource));
  }
}

export const emptyConfigurationsImage = new ConfigurationsImage(SortedMap.empty());

/** Null deletes the key. */
export function configRecord(type: number, resource: string, name: string, value: string | null): MetadataRecord {
  return {
    type: "ConfigRecord",
    version: 0,
    message: { resourceType: type, resourceName: resource, name, value },
  };
}

/** Sorts by type, then by name; each type is a single digit in base 36. */
function resourceKey(type: number, name: string): string {
  return `${type.toString(36)}:${name}`;
}

/** The changes of one resource: key → new value, or undefined if deleted. */
export interface ConfigurationChange {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly changes: ReadonlyMap<string, string | undefined>;
}

export class ConfigurationsDelta {
  readonly #base: ConfigurationsImage;
  readonly #changed = new Map<string, ResourceDelta>();

  constructor(base: ConfigurationsImage) {
    this.#base = base;
  }

  /** The resources that changed. */
  changes(): readonly ConfigurationChange[] {
    return [...this.#changed.values()];
  }

  /**
   * Ignores keys that an older release has set and this one does not know (`message.format.version`), as Kafka does.
   * Otherwise they would block every later change.
   */
  replayConfig(record: ConfigRecord): void {
    if (!isSupported(record)) return;
    this.#resource(record.resourceType, record.resourceName).changes.set(record.name, record.value ?? undefined);
  }

  /** Deleting a topic deletes its configuration. */
  removeTopic(name: string): void {
    const isPlain = this.#base.properties(configResourceType.topic, name).size === 0;
    if (isPlain && !this.#changed.has(resourceKey(configResourceType.topic, name))) return;
    const { base, changes } = this.#resource(configResourceType.topic, name);
    for (const key of [...base.keys(), ...changes.keys()]) changes.set(key, undefined);
  }

  removeUnmentioned(): void {
    for (const { resourceType: type, resourceName } of this.#base.resources()) this.#resource(type, resourceName);
    for (const { base, changes } of this.#changed.values()) {
      for (const key of base.keys()) if (!changes.has(key)) changes.set(key, undefined);
    }
  }

  apply(): ConfigurationsImage {
    const resources = new Map<string, ConfigurationImage | undefined>();
    for (const [key, { resourceType, resourceName, base, changes }] of this.#changed) {
      const properties = withChanges(base, changes);
      resources.set(key, properties.size === 0 ? undefined : { resourceType, resourceName, properties });
    }
    return this.#base.withResources(resources);
  }

  #resource(type: number, name: string): ResourceDelta {
    const key = resourceKey(type, name);
    let resource = this.#changed.get(key);
    if (resource === undefined) {
      resource = {
        resourceType: type,
        resourceName: name,
        base: this.#base.properties(type, name),
        changes: new Map<string, string | undefined>(),
      };
      this.#changed.set(key, resource);
    }
    return resource;
  }
}

/** Brokers accept unknown keys, since plug-ins may have their own. */
function isSupported({ resourceType: type, name }: ConfigRecord): boolean {
  const scope = configScopeByResourceType.get(type);
  return scope === "broker" || (scope !== undefined && configKeysOfScope(scope).has(name));
}

interface ResourceDelta extends ConfigurationChange {
  readonly base: ReadonlyMap<string, string>;
  readonly changes: Map<string, string | undefined>;
}

function withChanges(
  base: ReadonlyMap<string, string>,
  changes: ReadonlyMap<string, string | undefined>,
): ReadonlyMap<string, string> {
  const merged = new Map<string, string>();
  for (const key of [...new Set([...base.keys(), ...changes.keys()])].sort()) {
    const value = changes.has(key) ? changes.get(key) : base.get(key);
    if (value !== undefined) merged.set(key, value);
  }
  return merged;
}

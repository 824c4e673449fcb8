/**
 * Which of the node's log directories get no new replicas (`cordoned.log.dirs`, KIP-1066), according to the file and
 * the metadata.
 *
 * The store creates no new logs in them. Heartbeats report them to the controller, which assigns no replicas to a
 * broker without any other directory.
 */
import type { LogStore } from "@samsa/log";
import { type BrokerConfig, configuredLogDirectories, cordonedLogDirectories } from "@samsa/metadata/configuration";
import type { MetadataImage } from "@samsa/metadata/image";
import type { EffectiveConfiguration } from "./effective-configuration.ts";

export class CordonedDirectories {
  readonly #configuration: EffectiveConfiguration;
  readonly #store: LogStore;
  readonly #changed: () => void;
  #last: { readonly broker: BrokerConfig; readonly features: MetadataImage["features"] } | undefined;
  #ids: string[] | null = null;

  /** `changed` is called when the controller must get another list. */
  constructor(options: { configuration: EffectiveConfiguration; store: LogStore; changed: () => void }) {
    this.#configuration = options.configuration;
    this.#store = options.store;
    this.#changed = options.changed;
  }

  /** The directory ids for a heartbeat; null if the metadata.version does not support cordoned directories. */
  get reportedIds(): string[] | null {
    return this.#ids;
  }

  update(image: MetadataImage): void {
    const { features } = image;
    const broker = this.#configuration.at(image);
    if (broker === this.#last?.broker && features === this.#last.features) return;
    this.#last = { broker, features };
    this.#mark(broker);
    const cordoned = this.#store.directories.filter(({ isCordoned }) => isCordoned).map(({ id }) => id);
    const ids = features.canCordonDirectories ? cordoned : null;
    if (String(ids) === String(this.#ids)) return;
    this.#ids = ids;
    this.#changed();
  }

  /** Matched by index: the store has the directories in the order of the configuration, whose paths may be relative. */
  #mark(broker: BrokerConfig): void {
    const paths = configuredLogDirectories(broker);
    const cordoned = cordonedLogDirectories(broker);
    for (const [index, directory] of this.#store.directories.entries()) {
      directory.isCordoned = cordoned.includes(paths[index] ?? directory.path);
    }
  }
}

/** Logs each setting without effect once, and keeps the list for health checks. */
import type { IneffectiveSetting } from "@samsa/client/connections";
import type { Logger } from "@samsa/env";
import type { MetadataImage } from "@samsa/metadata/image";
import type { EffectiveConfiguration } from "./effective-configuration.ts";
import { findIneffectiveSettings } from "./ineffective-settings.ts";
import type { NodeConfig } from "./node-config.ts";

export class IneffectiveSettingsLog {
  readonly #config: NodeConfig;
  readonly #configuration: EffectiveConfiguration;
  readonly #logger: Logger;
  #image: MetadataImage | undefined;
  #logged: readonly string[] = [];

  constructor(config: NodeConfig, configuration: EffectiveConfiguration, logger: Logger) {
    this.#config = config;
    this.#configuration = configuration;
    this.#logger = logger;
  }

  get current(): IneffectiveSetting[] {
    const { nodeId, checkedSettings } = this.#config;
    if (checkedSettings === undefined || this.#image === undefined) return [];
    return findIneffectiveSettings(
      { nodeId, config: this.#configuration.current, image: this.#image },
      checkedSettings,
    );
  }

  /** Called for each image that has become visible, after the configuration has seen it. */
  update(image: MetadataImage): void {
    const previous = this.#image;
    this.#image = image;
    // The creation of an internal topic changes the configurations, too.
    if (image.configurations === previous?.configurations) return;
    const lines = this.current
      // The start has logged unknown keys, with similar names.
      .filter(({ key, command }) => command !== null || !this.#config.checkedSettings?.unknownKeys.includes(key))
      .map(({ setting, reason, advice, command }) =>
        `${setting} has no effect: ${reason}. ${advice} ${command ?? ""}`.trimEnd(),
      );
    for (const line of lines) if (!this.#logged.includes(line)) this.#logger.warn(line);
    this.#logged = lines;
  }
}

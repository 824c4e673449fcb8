/** The settings of Kafka's consumer that decide which records `samsa consume` prints and commits. */
import type { ConsumerOptions } from "@samsa/client";
import type { Logger } from "@samsa/env";
import { parseDurationMs } from "@samsa/metadata/configuration";
import { StartError } from "../calling/start-error.ts";
import { propertiesFromPairsAndFile } from "../cluster-command/properties.ts";
import { resolveConfigProviders } from "../properties/provided-values.ts";

export const isolationLevels = ["read_uncommitted", "read_committed"] as const;

export interface ConsumerSettingOptions {
  readonly fromBeginning?: true;
  readonly group?: string;
  readonly isolationLevel?: (typeof isolationLevels)[number];
  readonly commandConfig?: string;
  readonly commandProperty?: readonly string[];
  readonly consumerProperty?: readonly string[];
}

type Settings = Pick<ConsumerOptions<never, never>, "group" | "autoCommit" | "isolation" | "from">;

/** Options override `--command-property`, which overrides `--command-config`. Rejects with `StartError`. */
export async function readConsumerSettings(options: ConsumerSettingOptions, logger: Logger): Promise<Settings> {
  const given = propertiesFromPairsAndFile([...(options.commandProperty ?? []), ...(options.consumerProperty ?? [])]);
  const group = options.group ?? given.get("group.id");
  return resolveConfigProviders(propertiesFromPairsAndFile([], options.commandConfig), (ofFile) => {
    const setting = (key: string) => (given.get(key) ?? ofFile.get(key))?.trim();
    function choice<Choice extends string>(key: string, choices: readonly Choice[]): Choice | undefined {
      const text = setting(key);
      const found = choices.find((each) => each === text?.toLowerCase());
      if (text === undefined || found !== undefined) return found;
      throw new StartError(`${key}=${text}: expected ${choices.join(" or ")}`);
    }
    // The file may be that of an application, whose records the command must not take.
    const unused = group === undefined ? ofFile.get("group.id") : undefined;
    if (unused) logger.warn(`group.id in --command-config is not used. To join that group, add --group ${unused}`);
    const from = options.fromBeginning ? "earliest" : startPositionOf(setting("auto.offset.reset") ?? "latest");
    const isolation = options.isolationLevel ?? choice("isolation.level", isolationLevels) ?? "read_uncommitted";
    if (group === undefined) return { isolation, from: from === "none" ? "latest" : from };
    return { isolation, from, group, autoCommit: choice("enable.auto.commit", ["true", "false"]) !== "false" };
  });
}

function startPositionOf(text: string): "earliest" | "latest" | "none" | number {
  const name = text.toLowerCase();
  if (name === "earliest" || name === "latest" || name === "none") return name;
  const agoMs = name.startsWith("by_duration:") ? parseDurationMs(text.slice("by_duration:".length)) : undefined;
  if (agoMs !== undefined && agoMs >= 0) return Math.max(0, Math.floor(Date.now() - agoMs));
  throw new StartError(
    `auto.offset.reset=${text}: expected earliest, latest, none or a period such as by_duration:PT1H`,
  );
}

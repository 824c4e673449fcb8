/** The settings of Kafka's consumer that decide which records `samsa consume` prints and commits. */
import type { ConsumerOptions } from "@samsa/client";
import type { Logger } from "@samsa/env";
import { parseDurationMs } from "@samsa/metadata/configuration";
import { processTerminal } from "../terminal/terminal.ts";
import { type ClientSettings, createChoiceParser, type SettingParser } from "./client-settings.ts";

export const isolationLevels = ["read_uncommitted", "read_committed"] as const;
export const consumerSettingKeys = [
  "auto.offset.reset",
  "client.id",
  "enable.auto.commit",
  "group.id",
  "isolation.level",
];

export interface ConsumerSettingOptions {
  readonly fromBeginning?: true;
  readonly group?: string;
  readonly include?: string;
  readonly partition?: number;
  readonly untilEnd?: true;
  readonly isolationLevel?: (typeof isolationLevels)[number];
}

type Settings = Pick<ConsumerOptions<never, never>, "group" | "autoCommit" | "isolation" | "from">;

/** Options override settings, and Kafka's script has Kafka's defaults. Throws `StartError`. */
export function resolveConsumerSettings(
  options: ConsumerSettingOptions,
  settings: ClientSettings,
  logger: Logger,
): Settings {
  const { isForKafkaScripts } = processTerminal;
  const group = options.group ?? settings.ofPairs.get("group.id");
  // The file may be that of an application, whose records the command must not take.
  const unused = group === undefined ? settings.ofFile.get("group.id") : undefined;
  if (unused) logger.warn(`group.id in --command-config is not used. To join that group, add --group ${unused}`);
  const readsAll = !isForKafkaScripts && (group ?? options.untilEnd) !== undefined;
  const from = startPositionOf(options, settings) ?? (readsAll ? "earliest" : "latest");
  const isolation =
    options.isolationLevel ??
    settings.fromPairsOrFile("isolation.level", createChoiceParser(isolationLevels)) ??
    (isForKafkaScripts ? "read_uncommitted" : "read_committed");
  if (group === undefined) return { isolation, from: from === "none" ? "latest" : from };
  const autoCommit = settings.fromPairsOrFile("enable.auto.commit", createChoiceParser(["true", "false"]));
  return { isolation, from, group, autoCommit: autoCommit !== "false" };
}

type StartPosition = "earliest" | "latest" | "none" | number;

/** With `--partition`, Kafka's tool starts at the end, whatever the file says. */
function startPositionOf(options: ConsumerSettingOptions, settings: ClientSettings): StartPosition | undefined {
  if (options.fromBeginning) return "earliest";
  return options.partition === undefined || options.include !== undefined
    ? settings.fromPairsOrFile("auto.offset.reset", startPositionParser)
    : settings.fromPairs("auto.offset.reset", startPositionParser);
}

const startPositionParser: SettingParser<StartPosition> = {
  expected: "earliest, latest, none or a period such as by_duration:PT1H",
  parse(text) {
    // The other names are librdkafka's.
    if (/^(earliest|smallest|beginning)$/i.test(text)) return "earliest";
    if (/^(latest|largest|end)$/i.test(text)) return "latest";
    if (/^(none|error)$/i.test(text)) return "none";
    const agoMs = /^by_duration:/i.test(text) ? parseDurationMs(text.slice("by_duration:".length)) : undefined;
    return agoMs !== undefined && agoMs >= 0 ? Math.max(0, Math.floor(Date.now() - agoMs)) : undefined;
  },
};

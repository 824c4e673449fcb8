/** Converts the options of `storage format` to a request: the initial voters, feature levels and users. */
import { parseArgs } from "node:util";
import { StartError } from "@samsa/commands/calling";
import type { World } from "@samsa/env";
import { lowestMetadataVersion } from "@samsa/metadata";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import {
  featureLevelsForRelease,
  kafkaReleases,
  metadataVersionFeatureName,
  metadataVersionName,
} from "@samsa/metadata/releases";
import type { StorageFormatRequest } from "./format-storage.ts";
import { parseInitialVoters } from "./initial-voters.ts";
import { parseScramUserRecord } from "./scram-users.ts";

export interface StorageFormatOptions {
  readonly standalone?: boolean | undefined;
  /** False for --no-initial-controllers. */
  readonly initialControllers?: string | boolean | undefined;
  readonly ignoreFormatted?: boolean | undefined;
  readonly releaseVersion?: string | undefined;
  readonly feature?: readonly string[] | undefined;
  readonly addScram?: readonly string[] | undefined;
}

/** Throws `StartError`. */
export function buildStorageFormatRequest(
  world: World,
  node: { readonly config: BrokerConfig; readonly clusterId: string },
  options: StorageFormatOptions,
): StorageFormatRequest {
  const voters = votersOf(node.config, options);
  const isDynamic = voters !== undefined || options.initialControllers === false;
  return {
    ...node,
    voters,
    ignoreFormatted: options.ignoreFormatted === true,
    users: (options.addScram ?? []).map((text) => parseScramUserRecord(text, world.random)),
    features: new Map([...levelsOf(options.releaseVersion), ...featureLevels(options.feature ?? [], isDynamic)]),
  };
}

const several = { type: "string", multiple: true } as const;

/**
 * Parses options as typed on the command line, for example `--standalone --feature share.version=1`. Throws
 * `StartError`.
 */
export function parseStorageFormatOptions(text: string): StorageFormatOptions {
  try {
    const { values } = parseArgs({
      args: text.split(/\s+/).filter((word) => word !== ""),
      options: {
        standalone: { type: "boolean", short: "s" },
        "initial-controllers": { type: "string", short: "I" },
        "no-initial-controllers": { type: "boolean", short: "N" },
        "ignore-formatted": { type: "boolean", short: "g" },
        "release-version": { type: "string", short: "r" },
        feature: { ...several, short: "f" },
        "add-scram": { ...several, short: "S" },
      },
    });
    return {
      standalone: values.standalone,
      initialControllers: values["no-initial-controllers"] ? false : values["initial-controllers"],
      releaseVersion: values["release-version"],
      feature: values.feature,
      addScram: values["add-scram"],
    };
  } catch (error) {
    throw Error.isError(error) ? new StartError(error.message) : error;
  }
}

function votersOf(
  config: BrokerConfig,
  { standalone, initialControllers }: StorageFormatOptions,
): StorageFormatRequest["voters"] {
  const isController = config.list("process.roles").includes("controller");
  const hasStaticVoters = config.list("controller.quorum.voters").length > 0;
  if (standalone === true && !isController) throw new StartError("You can only use --standalone on a controller.");
  if (hasStaticVoters && (standalone === true || typeof initialControllers === "string"))
    throw new StartError(
      "You cannot specify controller.quorum.voters and format the node with --initial-controllers or --standalone. If you want to use " +
        "dynamic quorum, please remove controller.quorum.voters and specify controller.quorum.bootstrap.servers instead.",
    );
  if (standalone === true) return "standalone";
  if (typeof initialControllers === "string")
    return parseInitialVoters(initialControllers, config.list("controller.listener.names")[0] ?? "");
  if (isController && !hasStaticVoters && initialControllers !== false)
    throw new StartError(
      "Because controller.quorum.voters is not set on this controller, you must specify one of the following: --standalone, " +
        "--initial-controllers, or --no-initial-controllers.",
    );
  return undefined;
}

/** kraft.version depends on the quorum, not on the release. */
function levelsOf(release: string | undefined): Iterable<readonly [feature: string, level: number]> {
  if (release === undefined) return [];
  const levels = featureLevelsForRelease(release);
  if (levels === undefined)
    throw new StartError(`Unknown release ${release}; expected one of: ${writtenReleases().join(", ")}.`);
  checkMetadataVersion(`--release-version ${release}`, levels.get(metadataVersionFeatureName) ?? 0);
  return [...levels].filter(([feature]) => feature !== "kraft.version");
}

function checkMetadataVersion(option: string, level: number): void {
  if (level < lowestMetadataVersion)
    throw new StartError(
      `${option} is not supported: the lowest metadata.version is ${metadataVersionName(lowestMetadataVersion)} (level ${lowestMetadataVersion}).`,
    );
}

function writtenReleases(): string[] {
  return kafkaReleases.filter(
    (release) => (featureLevelsForRelease(release)?.get(metadataVersionFeatureName) ?? 0) >= lowestMetadataVersion,
  );
}

function featureLevels(features: readonly string[], isDynamic: boolean): Map<string, number> {
  const levels = new Map<string, number>();
  for (const feature of features) {
    const [name = "", level] = feature.split("=", 2);
    if (level === undefined)
      throw new StartError(`Can't parse feature=level string ${feature}: equals sign not found.`);
    if (!/^\d+$/.test(level))
      throw new StartError(`Can't parse feature=level string ${feature}: ${level} is not a level.`);
    if (name === metadataVersionFeatureName) checkMetadataVersion(`--feature ${feature}`, Number(level));
    if (name === "kraft.version" && Number(level) !== (isDynamic ? 1 : 0))
      throw new StartError(
        `Cannot set kraft.version to ${level}: the quorum is ${isDynamic ? "dynamic" : "static"}. Omit --feature kraft.version, which is derived from that.`,
      );
    levels.set(name, Number(level));
  }
  return levels;
}

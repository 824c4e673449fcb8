/** `samsa features`: kafka-features.sh. Shows and changes the feature levels of the cluster. */
import type { Command } from "commander";
import { StartError } from "../calling/start-error.ts";
import { argumentOrOption, defineActions, option } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  type ClusterOptions,
  collectRepeatedOption,
  parseWholeNumber,
  withAdmin,
} from "../cluster-command/connection.ts";
import { dryRunOption } from "../cluster-command/dry-run.ts";
import { formatFeatures } from "../kafka-output/cluster.ts";
import { printResult, successfulOutcomes } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import {
  checkFeatureName,
  featureLevelsOfRelease,
  parseFeatureLevel,
  showFeatureDependencies,
  showReleaseFeatureLevels,
} from "./known-features.ts";

interface FeaturesOptions extends ClusterOptions {
  readonly feature?: readonly string[];
  readonly metadata?: string;
  readonly releaseVersion?: string;
  readonly dryRun?: true;
  readonly unsafe?: true;
  readonly nodeId?: number;
}

type Change = "upgrade" | "downgrade" | "disable";

export function defineCommand(command: Command, terminal: Terminal): void {
  const feature = option("--feature <name=level>", "same as the argument; may be repeated", collectRepeatedOption);
  const levels = [
    feature,
    option("--release-version <version>", "all features to the levels of this Kafka release, such as 4.3"),
    option("--metadata <version>", "only metadata.version, such as 4.3-IV0"),
  ];
  const unsafe = option("--unsafe", "allow the loss of metadata");
  const levelArguments = { "[features...]": "as name=level" };
  const listing = {
    options: [option("--node-id <id>", "the features that this broker supports", parseWholeNumber)],
    run: (_: unknown, options: FeaturesOptions) => describe(terminal, options),
  };
  const changeBy =
    (action: Change) =>
    (names: readonly string[], options: FeaturesOptions): Promise<void> =>
      change(terminal, action, { ...options, feature: [...(options.feature ?? []), ...names] });
  addClusterOptions(command);
  addOutputOptions(command);
  defineActions<FeaturesOptions>(command, {
    withoutAction: { ...listing, example: "samsa features" },
    actions: {
      describe: {
        ...listing,
        description: "show the current and the supported levels",
        example: "samsa features describe",
      },
      upgrade: {
        description: "raise the levels of features",
        arguments: levelArguments,
        options: [...levels, dryRunOption()],
        example: "samsa features upgrade transaction.version=2",
        changes: true,
        tolerates: ["--unsafe"],
        run: changeBy("upgrade"),
      },
      downgrade: {
        description: "lower the levels of features",
        arguments: levelArguments,
        options: [...levels, unsafe, dryRunOption()],
        example: "samsa features downgrade transaction.version=1 --dry-run",
        changes: true,
        run: changeBy("downgrade"),
      },
      disable: {
        description: "set features to level 0",
        arguments: { "[features...]": "the names" },
        options: [option("--feature <name>", feature.description, collectRepeatedOption), unsafe, dryRunOption()],
        example: "samsa features disable share.version --dry-run",
        changes: true,
        run: changeBy("disable"),
      },
      "version-mapping": {
        description: "show the feature levels of a Kafka release",
        arguments: { "[release]": "such as 4.3; by default the newest" },
        options: [option("--release-version <version>", "same as the argument")],
        example: "samsa features version-mapping 4.3",
        run: ([release], options) =>
          showReleaseFeatureLevels(
            terminal,
            argumentOrOption(release, "--release-version", options.releaseVersion),
            options,
          ),
      },
      "feature-dependencies": {
        description: "show what feature levels require",
        arguments: levelArguments,
        options: [feature],
        example: "samsa features feature-dependencies transaction.version=2",
        run: (names, options) => showFeatureDependencies(terminal, [...(options.feature ?? []), ...names], options),
      },
    },
  });
}

async function describe(terminal: Terminal, options: FeaturesOptions): Promise<void> {
  await withAdmin(options, async (admin) => {
    const { nodeId } = options;
    const described = await admin.cluster.features(nodeId === undefined ? {} : { broker: nodeId });
    const shown = () =>
      formatTable(described.features, {
        FEATURE: ({ name }) => name,
        LOWEST: ({ supported }) => supported.lowest,
        HIGHEST: ({ supported }) => supported.highest,
        LEVEL: ({ level }) => level,
      });
    printResult(terminal, options, described, shown, () => formatFeatures(described));
  });
}

/** The messages are those of Kafka's tool. */
async function change(terminal: Terminal, action: Change, options: FeaturesOptions): Promise<void> {
  const levels = action === "disable" ? levelsToDisable(options) : levelsToReach(action, options);
  if (levels.size === 0)
    throw new StartError(
      `Missing feature. Usage: samsa features ${action} ${action === "disable" ? "NAME" : "NAME=LEVEL, or --release-version"}.`,
    );
  const kind = action === "upgrade" ? "upgrade" : options.unsafe === true ? "unsafe-downgrade" : "downgrade";
  await withAdmin(options, async (admin) => {
    const updates = Array.from(levels, ([name, level]) => ({ name, level, change: kind }) as const);
    const validateOnly = options.dryRun === true;
    const outcomes = await admin.cluster.updateFeatures(updates, { validateOnly });
    const changed = successfulOutcomes(terminal, outcomes);
    const verb = options.dryRun === true ? "can be" : "was";
    const end = (name: string) => (action === "disable" ? "disabled" : `${action}d to ${levels.get(name)}`);
    printResult(terminal, options, outcomes, () =>
      changed.map(({ name }) => `${name} ${verb} ${end(name)}.\n`).join(""),
    );
  });
}

function levelsToDisable({ feature = [] }: FeaturesOptions): Map<string, number> {
  return new Map(feature.map((name) => [checkFeatureName(name), 0]));
}

function levelsToReach(
  action: "upgrade" | "downgrade",
  { feature = [], releaseVersion, metadata }: FeaturesOptions,
): Map<string, number> {
  if (releaseVersion !== undefined) {
    if (feature.length > 0 || metadata !== undefined)
      throw new StartError(
        "--release-version sets the levels of all features; it cannot be combined with individual features.",
      );
    // An upgrade leaves features unchanged that are disabled in that release.
    return new Map(
      [...featureLevelsOfRelease(releaseVersion)].filter(([, level]) => action === "downgrade" || level > 0),
    );
  }
  const levels = new Map<string, number>();
  if (metadata !== undefined) {
    const [[name, level] = ["", 0]] = featureLevelsOfRelease(metadata);
    levels.set(name, level);
  }
  for (const text of feature) {
    const [name, level] = parseFeatureLevel(text);
    if (levels.has(name)) throw new StartError(`${name} is specified twice.`);
    levels.set(name, level);
  }
  return levels;
}

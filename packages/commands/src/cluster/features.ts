/** `samsa features`: kafka-features.sh. Shows and changes the feature levels of the cluster. */
import type { Command } from "commander";
import { StartError } from "../calling/start-error.ts";
import { addCommandActions, parseAction } from "../cluster-command/actions.ts";
import {
  addClusterOptions,
  addOutputOptions,
  type ClusterOptions,
  collectRepeatedOption,
  parseWholeNumber,
  withAdmin,
} from "../cluster-command/connection.ts";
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

const changes = ["upgrade", "downgrade", "disable"] as const;
const actions = ["describe", ...changes, "version-mapping", "feature-dependencies"] as const;

export function defineCommand(command: Command, terminal: Terminal): void {
  addCommandActions(command, actions, { asFlags: false });
  command
    .option("--feature <name=level>", "upgrade, downgrade, disable: a feature; may be repeated", collectRepeatedOption)
    .option(
      "--release-version <version>",
      "upgrade, downgrade: all features to the levels of this Kafka release, such as 4.3",
    )
    .option("--metadata <version>", "upgrade, downgrade: only metadata.version, such as 4.3-IV0")
    .option("--dry-run", "validate the change without applying it")
    .option("--unsafe", "downgrade, disable: allow the loss of metadata")
    .option("--node-id <id>", "describe: the features that this broker supports", parseWholeNumber);
  addClusterOptions(command);
  addOutputOptions(command);
  command.action(async (words: readonly string[], options: FeaturesOptions) => {
    const { action = "describe", names } = parseAction(command, actions, words);
    const features = [...(options.feature ?? []), ...names];
    if (action === "version-mapping") return showReleaseFeatureLevels(terminal, options.releaseVersion, options);
    if (action === "feature-dependencies") return showFeatureDependencies(terminal, features, options);
    if (action === "describe") return describe(terminal, options);
    await change(terminal, action, { ...options, feature: features });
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
async function change(terminal: Terminal, action: (typeof changes)[number], options: FeaturesOptions): Promise<void> {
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

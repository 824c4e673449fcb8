/** `samsa storage info`: lists the log directories, whether they are formatted, and their meta.properties. */

import { StartError } from "@samsa/commands/calling";
import { createRealWorld, silentLogger } from "@samsa/env";
import { readServerProperties } from "../settings/read-server-properties.ts";
import { explainStartFailures } from "../start/start-failure.ts";
import {
  clusterIdOfDirectories,
  type InspectedLogDirectory,
  inspectLogDirectories,
} from "../storage/log-directories.ts";

/** Returns the exit code: 1 if there is a problem with a directory. */
export async function runStorageInfo(options: { readonly config: string }): Promise<number> {
  const { config, warnings } = await readServerProperties(options.config);
  for (const warning of warnings) console.error(warning);
  const world = createRealWorld({ logger: silentLogger });
  const directories = await explainStartFailures(world, config, () => inspectLogDirectories(world, config));
  const problems = directories.flatMap(problemOf);
  try {
    clusterIdOfDirectories(directories, config.number("node.id"));
  } catch (error) {
    if (!(error instanceof StartError)) throw error;
    problems.push(error.message);
  }
  const existing = directories.filter(({ exists }) => exists).map(({ path }) => path);
  const sections: string[] = [];
  if (existing.length > 0)
    sections.push(list(existing.length === 1 ? "Found log directory:" : "Found log directories:", existing));
  const properties = directories.find((directory) => directory.properties !== undefined)?.properties;
  if (properties !== undefined)
    sections.push(
      `Found metadata: {cluster.id=${properties.clusterId}, directory.id=${properties.directoryId}, node.id=${properties.nodeId}, version=1}`,
    );
  if (problems.length > 0) sections.push(list(problems.length === 1 ? "Found problem:" : "Found problems:", problems));
  console.log(sections.join("\n\n"));
  return problems.length > 0 ? 1 : 0;
}

function problemOf({ path, exists, properties, failure }: InspectedLogDirectory): string[] {
  if (failure !== undefined) return [`${path} cannot be read: ${failure.message}`];
  if (!exists) return [`${path} does not exist`];
  return properties === undefined ? [`${path} is not formatted.`] : [];
}

function list(title: string, lines: readonly string[]): string {
  return [title, ...lines.map((line) => `  ${line}`)].join("\n");
}

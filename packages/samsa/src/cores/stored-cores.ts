/** The further brokers that have run in a node's directories before. */
import { FileSystemError, type World } from "@samsa/env";
import { metadataLogDirectoryName } from "@samsa/log";
import { type BrokerConfig, configuredLogDirectories } from "@samsa/metadata/configuration";
import { coresFolderName, coresMax, directoryOfCore } from "@samsa/metadata/node-brokers";
import { metadataLogDirectory } from "../settings/node-config.ts";

export interface StoredCore {
  readonly core: number;
  readonly hasPartitions: boolean;
}

export async function listStoredCores({ files }: Pick<World, "files">, config: BrokerConfig): Promise<StoredCore[]> {
  // The start of a broker reports a directory that it cannot read.
  const list = (path: string): Promise<readonly string[]> =>
    files.list(path).catch((error: unknown) => (error instanceof FileSystemError ? [] : Promise.reject(error)));
  const directories = configuredLogDirectories(config);
  const folders = await Promise.all(
    [metadataLogDirectory(config), ...directories].map((path) => list(`${path}/${coresFolderName}`)),
  );
  const cores = [...new Set(folders.flat().map(Number))].filter((core) => core > 1 && core <= coresMax);
  const isPartition = (name: string) => /-\d+$/.test(name) && name !== metadataLogDirectoryName;
  return Promise.all(
    cores.map(async (core) => {
      const names = await Promise.all(directories.map((path) => list(directoryOfCore(path, core))));
      return { core, hasPartitions: names.flat().some(isPartition) };
    }),
  );
}

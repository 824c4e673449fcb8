/**
 * Deletes files that no snapshot needs: those of expired snapshots, of merged files, and of commits that failed.
 *
 * Only files are deleted that Samsa wrote more than a day ago. A younger one may belong to a commit that is being made, and only
 * Samsa's names contain the time.
 */
import { readManifest } from "../files/manifest.ts";
import { fileCreationMs, isFileOfOtherTable } from "../table/file-names.ts";
import { listSnapshotManifests } from "../table/live-files.ts";
import { createdMsProperty } from "../table/table-metadata.ts";
import type { TableMetadataStore } from "../table/table-versions.ts";
import type { Warehouse } from "../table/warehouse.ts";

const youngMs = 24 * 3_600_000;
const deletedAtOnce = 100;

/** Resolves to the number of deleted files. Rejects with `ObjectStoreError`. */
export async function removeOrphanFiles(
  warehouse: Warehouse,
  versions: TableMetadataStore,
  nowMs: number,
): Promise<number> {
  const version = await versions.load();
  if (version === undefined) return 0;
  const { location, snapshots, properties } = version.metadata;
  // The metadata in a copied folder names the original, whose newer files it does not know.
  if (location !== versions.location) return 0;
  // Snapshots that this metadata does not list may need the files, such as those in Nessie's branches.
  if (properties["gc.enabled"]?.toLowerCase() === "false") return 0;
  const [needed, read] = [new Set<string>(), new Set<string>()];
  for (const snapshot of snapshots) {
    needed.add(nameOf(snapshot["manifest-list"]));
    for (const manifest of await listSnapshotManifests(warehouse, version.metadata, snapshot)) {
      const { manifest_path } = manifest;
      if (read.has(manifest_path)) continue;
      read.add(manifest_path);
      needed.add(nameOf(manifest_path));
      for (const { data_file } of await readManifest(warehouse, manifest)) needed.add(nameOf(data_file.file_path));
    }
  }
  const urls = [
    ...(await listFolder(warehouse, `${location}/data`)),
    ...(await listFolder(warehouse, `${location}/metadata`)),
  ];
  const metadata = urls.filter((url) => url.endsWith(".metadata.json"));
  // For the files of an earlier table in this location whose names have no UUID.
  const createdMs = Number(properties[createdMsProperty] ?? 0);
  const isShared = versions.mayShareLocation(metadata);
  const orphans = urls.filter((url) => {
    if (isShared && isFileOfOtherTable(version.metadata, url)) return false;
    const writtenMs = fileCreationMs(url) ?? nowMs;
    return !needed.has(nameOf(url)) && writtenMs >= createdMs && writtenMs < nowMs - youngMs;
  });
  orphans.push(...(await versions.outdated(metadata, nowMs)));
  for (let first = 0; first < orphans.length; first += deletedAtOnce)
    await warehouse.delete(orphans.slice(first, first + deletedAtOnce));
  return orphans.length;
}

/** Without subfolders: Samsa writes none, but another cluster can have its tables there. */
async function listFolder(warehouse: Warehouse, folder: string): Promise<readonly string[]> {
  const urls: string[] = [];
  for await (const { key } of warehouse.list(folder)) if (key === `${folder}/${nameOf(key)}`) urls.push(key);
  return urls;
}

/** Samsa's names are unique, and engines spell a folder in other ways, such as `file:/data` or `s3a://lake`. */
function nameOf(url: string): string {
  return url.slice(url.lastIndexOf("/") + 1);
}

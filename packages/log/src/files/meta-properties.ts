/**
 * `meta.properties`, version 1: the ids of the cluster, the node and the log directory. A directory may only be used if
 * they match. Also the directory's `.lock`, held by the broker that uses it.
 */
import type { FileLock, World } from "@samsa/env";
import { lockFileName, metaPropertiesFileName } from "./file-names.ts";

export interface MetaProperties {
  readonly clusterId: string;
  readonly nodeId: number;
  /** Absent in directories formatted before Kafka 3.7. */
  readonly directoryId: string | undefined;
}

const nodeIdMax = 0x7fffffff;

/** A log directory that must not be used. The message states why, for an operator. */
export class LogDirectoryError extends Error {
  override readonly name = "LogDirectoryError";
}

/** Returns undefined if the directory is not formatted. Throws `LogDirectoryError` if the file is invalid. */
export async function readMetaProperties(world: World, directory: string): Promise<MetaProperties | undefined> {
  const path = `${directory}/${metaPropertiesFileName}`;
  if ((await world.files.status(path)) === undefined) return undefined;
  const values = parseProperties((await world.files.readWhole(path)).toString("utf8"));
  const version = values.get("version");
  if (version === "0")
    throw new LogDirectoryError(
      `${directory} is left unchanged: its data is from a cluster with ZooKeeper (${metaPropertiesFileName} has version 0). ` +
        "Start with a new volume or directory. To keep the records, run the old cluster and copy it with samsa standby follow.",
    );
  if (version !== "1") throw new LogDirectoryError(`${path}: version is ${version ?? "missing"}, expected 1`);
  const clusterId = values.get("cluster.id");
  const nodeId = values.get("node.id") ?? "";
  if (clusterId === undefined || clusterId === "") throw new LogDirectoryError(`${path}: cluster.id is missing`);
  if (!/^\d{1,10}$/.test(nodeId) || Number(nodeId) > nodeIdMax)
    throw new LogDirectoryError(
      `${path}: node.id is ${nodeId === "" ? "missing" : `${nodeId}, not a number from 0 to ${nodeIdMax}`}`,
    );
  const directoryId = values.get("directory.id");
  if (directoryId !== undefined && !/^[\w-]{22}$/.test(directoryId))
    throw new LogDirectoryError(`${path}: directory.id ${directoryId} is not a uuid`);
  return { clusterId, nodeId: Number(nodeId), directoryId };
}

/** Tells Samsa's directories from Apache Kafka's, so it must stay the same. */
export const metaPropertiesComment = "#written by Samsa";

export async function writeMetaProperties(world: World, directory: string, properties: MetaProperties): Promise<void> {
  const lines = ["#", metaPropertiesComment, `node.id=${properties.nodeId}`];
  if (properties.directoryId !== undefined) lines.push(`directory.id=${properties.directoryId}`);
  lines.push("version=1", `cluster.id=${properties.clusterId}`, "");
  await world.files.replace(`${directory}/${metaPropertiesFileName}`, lines.join("\n"));
}

/** Throws `LogDirectoryError` if the directory belongs to another cluster or node. */
export function checkMetaProperties(
  directory: string,
  found: MetaProperties,
  expected: { readonly clusterId: string; readonly nodeId: number },
): void {
  if (found.clusterId !== expected.clusterId) {
    throw new LogDirectoryError(
      `Invalid cluster.id in: ${directory}/${metaPropertiesFileName}. Expected ${expected.clusterId}, but read ${found.clusterId}`,
    );
  }
  if (found.nodeId !== expected.nodeId) {
    throw new LogDirectoryError(
      `Invalid node.id in: ${directory}/${metaPropertiesFileName}. Expected ${expected.nodeId}, but read ${found.nodeId}`,
    );
  }
}

/** Throws `LogDirectoryError` if another process has locked the directory. */
export async function lockDirectory(world: World, directory: string): Promise<FileLock> {
  const lock = await world.files.lock(`${directory}/${lockFileName}`);
  if (lock !== undefined) return lock;
  throw new LogDirectoryError(
    `${directory}/${lockFileName} is locked: another Kafka or Samsa process is using this directory`,
  );
}

/**
 * Parses the part of Java's properties format that meta.properties uses: comments, `key=value`, and backslash escapes
 * of single characters.
 */
function parseProperties(text: string): Map<string, string> {
  const values = new Map<string, string>();
  for (const line of text.split(/[\r\n]/)) {
    if (/^\s*([#!]|$)/.test(line)) continue;
    const match = /^\s*((?:\\.|[^=:\s\\])+)\s*[=:]?\s*(.*)$/.exec(line);
    if (match?.[1] === undefined) continue;
    values.set(withoutEscapes(match[1]), withoutEscapes(match[2] ?? "").trimEnd());
  }
  return values;
}

function withoutEscapes(text: string): string {
  return text.replace(/\\(.)/g, "$1");
}

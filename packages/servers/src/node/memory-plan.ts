/**
 * Divides the memory of a container among a node and its servers (docs/internals/memory.md). Each process first gets
 * what it needs without buffers. The rest decides by which factor all buffers and caches shrink (`scaledBudget`).
 */
import { readIntegerSetting, type SettingDefinition } from "../settings/setting-values.ts";
import { cgroupV1HardLimitBytes } from "./hard-memory-limit.ts";

const mebibyte = 1024 * 1024;
/** `ownBytes`: code, heap and threads under load. `budgetBytes`: the default budgets that one load fills at once. */
const node = { ownBytes: 160 * mebibyte, budgetBytes: 1024 * mebibyte };
const server = { ownBytes: 64 * mebibyte, budgetBytes: 192 * mebibyte };
/** The process of `--brokers` that only starts the nodes. */
const launcherBytes = 48 * mebibyte;
/** Below this, buffers hold too few requests of the usual megabyte, and save little. */
const scaleMin = 1 / 16;

export const memorySetting = {
  key: "samsa.memory.bytes",
  defaultValue: 0,
  lowest: -1,
  description:
    "The memory of the node and its servers, which [their buffers and caches follow](../operate/capacity.md#a-memory-limit). With 0 it is the limit of the container or the systemd unit, and -1 keeps the full sizes.",
} satisfies SettingDefinition & { readonly lowest: number };

/** Tells a node of `--brokers` its part of the container. */
export const nodeMemoryVariable = "SAMSA_NODE_MEMORY_BYTES";

export interface MemoryPlan {
  /** For `World.memoryScale` in the node and in each server. */
  readonly scale: number;
  readonly warning?: string;
}

/** Returns Infinity without a limit. Node reports that as 0 or as a huge number, and other runtimes may not know it. */
export function processMemoryLimitBytes(): number {
  const bytes = Number(process.env[nodeMemoryVariable]) || cgroupV1HardLimitBytes() || process.constrainedMemory?.();
  return bytes > 0 && bytes < Number.MAX_SAFE_INTEGER ? bytes : Number.POSITIVE_INFINITY;
}

/** `servers`: the names of those that the user has chosen. Throws `StartError` for an invalid setting. */
export function planMemory(
  properties: ReadonlyMap<string, string>,
  servers: readonly string[],
  { brokers = 1, processLimitBytes = processMemoryLimitBytes() }: { brokers?: number; processLimitBytes?: number } = {},
): MemoryPlan {
  const limitBytes = memoryLimitBytesOf(properties, processLimitBytes);
  const { ownBytes, budgetBytes, leastBytes } = needsOf(servers.length, brokers);
  if (limitBytes >= leastBytes) return { scale: Math.min(1, (limitBytes - ownBytes) / budgetBytes) };
  const parts = brokers === 1 ? servers : [`${brokers} cores`, ...servers];
  const subject = parts.length === 0 ? "a node" : `a node with ${parts.join(", ")}`;
  const remedy = servers.length === 0 ? "Raise the limit" : "Raise the limit, or start fewer servers";
  return {
    scale: scaleMin,
    warning: `The memory limit of ${Math.floor(limitBytes / mebibyte)} MiB is too small: ${subject} needs ${Math.ceil(leastBytes / mebibyte)} MiB, and may be killed under load. ${remedy}`,
  };
}

/** Returns the memory for the first node of `--brokers`, which has the servers, and for each other one. */
export function divideAmongNodes(
  limitBytes: number,
  { nodes, servers }: { readonly nodes: number; readonly servers: number },
): { readonly first: number; readonly other: number } {
  const [first, other] = [needsOf(servers).leastBytes, needsOf(0).leastBytes];
  const factor = Math.max(mebibyte, limitBytes - launcherBytes) / (first + (nodes - 1) * other);
  return { first: Math.floor(first * factor), other: Math.floor(other * factor) };
}

/** The value of `samsa.memory.bytes` with which a further broker has the scale of its node. */
export function memoryBytesOfFurtherBroker(scale: number): number {
  return scale === 1 ? -1 : Math.ceil(node.ownBytes + scale * node.budgetBytes);
}

/** The memory of a node and its servers; Infinity without a limit. Throws `StartError` for an invalid setting. */
export function memoryLimitBytesOf(
  properties: ReadonlyMap<string, string>,
  processLimitBytes: number = processMemoryLimitBytes(),
): number {
  const limitBytes = readIntegerSetting(properties, memorySetting.key, memorySetting) || processLimitBytes;
  return limitBytes < 0 ? Number.POSITIVE_INFINITY : limitBytes;
}

function needsOf(servers: number, brokers = 1): Record<"ownBytes" | "budgetBytes" | "leastBytes", number> {
  const ownBytes = brokers * node.ownBytes + servers * server.ownBytes;
  const budgetBytes = brokers * node.budgetBytes + servers * server.budgetBytes;
  return { ownBytes, budgetBytes, leastBytes: ownBytes + scaleMin * budgetBytes };
}

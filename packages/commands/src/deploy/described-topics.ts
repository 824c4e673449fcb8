/** The topics, ACLs and quotas of an application, in a file of `samsa apply`. */
import { existsSync } from "node:fs";
import type { Admin } from "@samsa/client";
import { withPlainSpaces } from "@samsa/env";
import { type PlannedChange, planClusterChanges } from "../apply/apply-plan.ts";
import { sendBatch, splitIntoBatches } from "../apply/change-requests.ts";
import { type ClusterSpecFile, parseClusterSpecFile } from "../apply/cluster-file.ts";
import { resolveFromCallerDirectory } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { readTextFile } from "../properties/file-text.ts";
import { topicsFile } from "./description.ts";

/** Returns undefined if the application has no such file. */
export function readTopicsFile(): string | undefined {
  return existsSync(resolveFromCallerDirectory(topicsFile)) ? withPlainSpaces(readTextFile(topicsFile)) : undefined;
}

export interface TopicsPlan {
  readonly changes: readonly PlannedChange[];
  /** Whether the file has ACLs or quotas that the plan leaves out. */
  readonly hasUnplanned: boolean;
}

/** `isAdministrator`: whether ACLs and quotas are planned too. Rejects with `StartError` if the file has an error. */
export async function planTopics(admin: Admin, text: string, isAdministrator: boolean): Promise<TopicsPlan> {
  const all = parseClusterSpecFile(text);
  const file: ClusterSpecFile = isAdministrator ? all : { ...all, acls: [], quotas: [] };
  const { changes, errors } = await planClusterChanges(admin, file);
  if (errors.length > 0)
    throw new StartError(errors.map(({ line, message }) => `${topicsFile}:${line}: ${message}`).join("\n"));
  return { changes, hasUnplanned: !isAdministrator && all.acls.length + all.quotas.length > 0 };
}

/** Rejects with `StartError` at the first change that the cluster refuses. */
export async function sendTopicChanges(admin: Admin, changes: readonly PlannedChange[]): Promise<void> {
  for (const batch of splitIntoBatches(changes)) {
    const [refusal] = await sendBatch(admin, batch, { validateOnly: false });
    if (refusal !== undefined) throw new StartError(`${topicsFile}:${refusal.change.line}: ${refusal.error.message}`);
  }
}

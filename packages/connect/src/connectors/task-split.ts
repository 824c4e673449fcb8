/** Several tasks share files or partitions by their names, so that new ones need no new division. */
import { murmur2PartitionForKey } from "@samsa/client/internals";
import type { TaskSettings } from "../connector/index.ts";

export function splitIntoTasks(tasksMax: number): readonly TaskSettings[] {
  return Array.from({ length: tasksMax }, (_, part) => ({ part: String(part), parts: String(tasksMax) }));
}

/** Tasks that were stored by others have no parts. */
export function isAssignedToTask(name: string, { part = "0", parts = "1" }: TaskSettings): boolean {
  return murmur2PartitionForKey(Buffer.from(name), Number(parts)) === Number(part);
}

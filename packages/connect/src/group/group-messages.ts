/** What workers send to the leader of their group when they join, and what they get from it: JSON. */
import { asJsonObject, type JsonObject, parseJsonObject } from "../storage/json-objects.ts";
import type { OwnedTasks, TaskNumbersByConnector } from "./assign-tasks.ts";

export interface WorkerAddress {
  /** As the states of tasks name the worker: `connect-1:8083`. */
  readonly workerId: string;
  /** Where other workers reach its REST API: `https://connect-1:8083`. */
  readonly url: string;
}

export interface WorkerJoinMetadata extends WorkerAddress, OwnedTasks {
  /** A different number causes a rebalance. */
  readonly changes: number;
}

export interface WorkerAssignment {
  readonly round: number;
  readonly leader: WorkerAddress;
  readonly workers: readonly WorkerAddress[];
  readonly tasks: TaskNumbersByConnector;
}

const version = 1;
const none: WorkerAddress = { workerId: "", url: "" };

export function encodeJoinMetadata({ tasks, workerId, ...rest }: WorkerJoinMetadata): Buffer {
  return encode({ worker_id: workerId, ...rest, tasks });
}

export function encodeAssignment({ leader, workers, ...rest }: WorkerAssignment): Buffer {
  return encode({ ...rest, leader: addressOut(leader), workers: workers.map(addressOut) });
}

/** Whatever cannot be read counts as missing: the worker then has no tasks. */
export function decodeJoinMetadata(bytes: Buffer): WorkerJoinMetadata {
  const value = decode(bytes);
  return { ...addressIn(value), round: numberIn(value.round), changes: numberIn(value.changes), tasks: tasksIn(value) };
}

export function decodeAssignment(bytes: Buffer): WorkerAssignment {
  const value = decode(bytes);
  const workers = Array.isArray(value.workers) ? value.workers.map((each) => addressIn(asJsonObject(each))) : [];
  return {
    round: numberIn(value.round),
    leader: addressIn(asJsonObject(value.leader)),
    workers,
    tasks: tasksIn(value),
  };
}

function encode({
  tasks,
  ...rest
}: { readonly tasks: TaskNumbersByConnector } & Readonly<Record<string, unknown>>): Buffer {
  return Buffer.from(JSON.stringify({ version, ...rest, tasks: Object.fromEntries(tasks) }));
}

function decode(bytes: Buffer): JsonObject {
  try {
    return parseJsonObject(bytes.toString());
  } catch {
    return {};
  }
}

function addressOut({ workerId, url }: WorkerAddress): JsonObject {
  return { worker_id: workerId, url };
}

function addressIn({ worker_id: workerId, url }: JsonObject): WorkerAddress {
  return typeof workerId === "string" && typeof url === "string" ? { workerId, url } : none;
}

function numberIn(value: unknown): number {
  return Number.isSafeInteger(value) ? Number(value) : 0;
}

function tasksIn({ tasks }: JsonObject): TaskNumbersByConnector {
  return new Map(
    Object.entries(asJsonObject(tasks)).map(([connector, numbers]) => [
      connector,
      Array.isArray(numbers) ? numbers.filter((each) => Number.isSafeInteger(each) && each >= 0) : [],
    ]),
  );
}

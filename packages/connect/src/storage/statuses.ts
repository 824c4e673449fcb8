/** The states of connectors and tasks, and the topics that they use, as `connect-status` has them. */

import { isProblemCode, type Problem } from "@samsa/health/problems";
import type { RecordToStore } from "./configurations.ts";
import { asJsonObject, parseJsonObject } from "./json-objects.ts";

export const connectorStates = [
  "UNASSIGNED",
  "RUNNING",
  "PAUSED",
  "STOPPED",
  "FAILED",
  "RESTARTING",
  "DESTROYED",
] as const;
export type ConnectorState = (typeof connectorStates)[number];

export interface ConnectorOrTaskStatus {
  readonly state: ConnectorState;
  /** Why it failed. */
  readonly trace: string | undefined;
  readonly workerId: string;
  readonly version: string | undefined;
  /** Since when it has been retrying, or waiting for its start. */
  readonly sinceMs?: number | undefined;
  /** Those of a running task that end with their cause. */
  readonly problems?: readonly Problem[] | undefined;
}

interface OfConnector {
  status: ConnectorOrTaskStatus | undefined;
  readonly tasks: Map<number, ConnectorOrTaskStatus>;
  readonly topics: Map<string, string>;
}

export class StatusStore {
  readonly #connectors = new Map<string, OfConnector>();
  readonly #reported: (connector: string, task: number, status: ConnectorOrTaskStatus | undefined) => void;

  /** `reported` is called for each state of a task. */
  constructor(reported: (connector: string, task: number, status: ConnectorOrTaskStatus | undefined) => void) {
    this.#reported = reported;
  }

  replay(key: string, text: string | undefined): void {
    const value = text === undefined ? undefined : parseJsonObject(text);
    const [, kind, name = ""] = /^status-(connector|task|topic)-(.+)$/s.exec(key) ?? [];
    if (kind === "connector") this.#of(name).status = value && statusIn(value);
    else if (kind === "task") {
      const [, connector = "", task = ""] = /^(.+)-(\d+)$/s.exec(name) ?? [];
      const { tasks } = this.#of(connector);
      const status = value && statusIn(value);
      if (status === undefined) tasks.delete(Number(task));
      else tasks.set(Number(task), status);
      this.#reported(connector, Number(task), status);
    } else if (kind === "topic") {
      // Names of topics have no colon.
      const [, topic = "", connector = ""] = /^([^:]+):connector-(.+)$/s.exec(name) ?? [];
      const { topics } = this.#of(connector);
      if (value === undefined) topics.delete(topic);
      else topics.set(topic, key);
    }
  }

  clear(): void {
    this.#connectors.clear();
  }

  /** Connectors whose states are stored. */
  get names(): readonly string[] {
    return [...this.#connectors]
      .filter(([, { status, tasks, topics }]) => status !== undefined || tasks.size + topics.size > 0)
      .map(([name]) => name);
  }

  connector(name: string): ConnectorOrTaskStatus | undefined {
    return this.#connectors.get(name)?.status;
  }

  tasks(connector: string): ReadonlyMap<number, ConnectorOrTaskStatus> {
    return this.#connectors.get(connector)?.tasks ?? new Map();
  }

  topics(connector: string): readonly string[] {
    return [...(this.#connectors.get(connector)?.topics.keys() ?? [])];
  }

  /** The connectors that have used the topic. */
  connectorsOf(topic: string): readonly string[] {
    return [...this.#connectors].filter(([, { topics }]) => topics.has(topic)).map(([name]) => name);
  }

  #of(connector: string): OfConnector {
    const found = this.#connectors.get(connector);
    if (found !== undefined) return found;
    const made: OfConnector = { status: undefined, tasks: new Map(), topics: new Map() };
    this.#connectors.set(connector, made);
    return made;
  }
}

function statusIn(value: unknown): ConnectorOrTaskStatus {
  const { state, trace, worker_id: workerId, version, since_ms: sinceMs, problems } = asJsonObject(value);
  return {
    state: connectorStates.find((each) => each === state) ?? "UNASSIGNED",
    trace: typeof trace === "string" ? trace : undefined,
    workerId: String(workerId ?? ""),
    version: typeof version === "string" ? version : undefined,
    ...(typeof sinceMs === "number" && { sinceMs }),
    ...(Array.isArray(problems) && { problems: problems.filter((each) => isProblemCode(each?.code)) }),
  };
}

/** `task`: undefined for the connector itself. `status`: undefined deletes it. */
export function statusRecord(
  connector: string,
  task: number | undefined,
  status: ConnectorOrTaskStatus | undefined,
): RecordToStore {
  const key = task === undefined ? `status-connector-${connector}` : `status-task-${connector}-${task}`;
  if (status === undefined) return { key, value: undefined };
  const { state, trace = null, workerId, version = null, sinceMs, problems } = status;
  return { key, value: { state, trace, worker_id: workerId, generation: 1, version, since_ms: sinceMs, problems } };
}

export function activeTopicRecord(
  connector: string,
  topic: string,
  use: { readonly task: number; readonly nowMs: number } | undefined,
): RecordToStore {
  const value = use && { topic: { name: topic, connector, task: use.task, discoverTimestamp: use.nowMs } };
  return { key: `status-topic-${topic}:connector-${connector}`, value };
}

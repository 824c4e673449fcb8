/** What a worker gives to each of its connectors. */
import type { Kafka } from "@samsa/client";
import type { Logger } from "@samsa/env";
import type { ConnectorConfigContext } from "../configuration/connector-configuration.ts";
import type { MachineAccess } from "../connector/index.ts";
import type { TopicTableOpener } from "../connector/rows/comparable.ts";
import type { WorkerGroup } from "../group/worker-group.ts";
import type { StringMap } from "../storage/configurations.ts";
import { type ConnectorOrTaskStatus, statusRecord } from "../storage/statuses.ts";
import type { WorkerStorage } from "../storage/storage.ts";
import type { SourceWriter } from "../tasks/interceptors.ts";
import type { ReportedStatus } from "./task-status.ts";

export interface WorkerContext extends ConnectorConfigContext {
  readonly kafka: Kafka;
  readonly logger: Logger;
  readonly storage: WorkerStorage;
  readonly group: WorkerGroup;
  readonly groupId: string;
  readonly access: MachineAccess;
  readonly openTopicTable?: TopicTableOpener | undefined;
  /** Of the sources that run here, by their names. */
  readonly sourceWriters: Map<string, SourceWriter>;
}

/** A source's id for transactions, as that of Kafka Connect. */
export function transactionalIdOf({ groupId }: WorkerContext, connector: string, task: number): string {
  return `${groupId}-${connector}-${task}`;
}

/** `task`: undefined for the connector itself. */
export function reportStatus(
  { storage, group, plugins }: WorkerContext,
  { connector, task }: { readonly connector: string; readonly task: number | undefined },
  reported: ReportedStatus,
): ConnectorOrTaskStatus {
  const className = storage.configurations.get(connector)?.config["connector.class"];
  const version = plugins.connector(className ?? "")?.version;
  const status = { ...reported, workerId: group.own?.workerId ?? "", version };
  storage.notice([statusRecord(connector, task, status)]);
  return status;
}

const ofTask = "task.setting.";
const className = "task.class";

/** The settings of a task as Kafka stores them: those of its connector, and with a prefix what is only for the task. */
export function storedTaskConfig(config: StringMap, own: StringMap, plugin: string): StringMap {
  const prefixed = Object.entries(own).map(([name, value]) => [ofTask + name, value]);
  return { ...config, ...Object.fromEntries(prefixed), [className]: plugin.replace(/Connector$/, "Task") };
}

export function readStoredTask({ [className]: _, ...stored }: StringMap): {
  readonly config: StringMap;
  readonly own: StringMap;
} {
  const config: Record<string, string> = {};
  const own: Record<string, string> = {};
  for (const [name, value] of Object.entries(stored)) {
    if (name.startsWith(ofTask)) own[name.slice(ofTask.length)] = value;
    else config[name] = value;
  }
  return { config, own };
}

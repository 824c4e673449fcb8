/**
 * The connectors as `connect-configs` has them, with Connect's keys and values: what each is configured for, whether it
 * shall run, and the settings of its tasks.
 *
 * Invariants: only `replay` changes the state. Settings of tasks count from their commit record on. A source with several
 * tasks waits until the leader has fenced all earlier ones, because these may have read the same.
 */
import { asJsonObject, parseJsonObject, toStringMap } from "./json-objects.ts";

export type TargetState = "STARTED" | "PAUSED" | "STOPPED";
export type StringMap = Readonly<Record<string, string>>;

export interface RecordToStore {
  readonly key: string;
  /** By default it follows from the key. */
  readonly partition?: number;
  /** Undefined deletes the key. */
  readonly value: unknown;
}

export interface ConfiguredConnector {
  readonly name: string;
  readonly config: StringMap;
  readonly target: TargetState;
  readonly tasks: readonly StringMap[];
  /** If it is a source, its tasks may not run until the leader has fenced the earlier ones. */
  readonly mustFence: boolean;
  /** The first release or Kafka Connect has created it. */
  readonly isUpgraded?: boolean | undefined;
}

export interface RestartRequest {
  readonly connector: string;
  readonly includeTasks: boolean;
  readonly onlyFailed: boolean;
}

interface Stored {
  config: StringMap | undefined;
  target: TargetState;
  tasks: readonly StringMap[];
  /** The tasks were written after the last record that earlier ones are fenced. */
  isUnfenced: boolean;
  isUpgraded?: boolean;
  readonly uncommitted: Map<number, StringMap>;
}

export interface ConfigStoreEvents {
  /** `hasOtherTasks`: their number is another one. */
  readonly changed: (connector: string, hasOtherTasks: boolean) => void;
  /** A second replay lacks the connector. A deletion in it may be that of an earlier connector with the name. */
  readonly lost?: (connector: string) => void;
  readonly restart: (request: RestartRequest) => void;
  /** All workers shall log in this level. */
  readonly leveled: (logger: string, level: unknown) => void;
}

export class ConfigStore {
  readonly #events: ConfigStoreEvents;
  #connectors = new Map<string, Stored>();
  /** The number of tasks for which earlier ones were fenced. Tasks of a deleted connector may still run somewhere. */
  #fencedFor = new Map<string, number>();
  /** Gets the records during a second replay. */
  #next: ConfigStore | undefined;

  constructor(events: ConfigStoreEvents) {
    this.#events = events;
  }

  get names(): readonly string[] {
    return [...this.#connectors].filter(([, { config }]) => config !== undefined).map(([name]) => name);
  }

  get(name: string): ConfiguredConnector | undefined {
    const stored = this.#connectors.get(name);
    if (stored?.config === undefined) return undefined;
    const { config, target, tasks, isUnfenced, isUpgraded } = stored;
    // A single task fences its only predecessor itself.
    const mustFence = isUnfenced && Math.max(this.earlierTasks(name), tasks.length) > 1;
    return { name, config, target, tasks, mustFence, isUpgraded };
  }

  /** How many tasks of the connector may have run before the current ones. A single one runs without a record. */
  earlierTasks(name: string): number {
    return Math.max(1, this.#fencedFor.get(name) ?? 1);
  }

  /** The number of tasks of each connector. */
  get counts(): ReadonlyMap<string, number> {
    return new Map(this.names.map((name) => [name, this.#connectors.get(name)?.tasks.length ?? 0]));
  }

  /** Only the result of a second replay counts: an earlier deletion would drop the slot of the current connector. */
  clear(replayed: Promise<void>): void {
    const next = new ConfigStore({ changed() {}, restart() {}, leveled() {} });
    this.#next = next;
    void replayed.then(() => {
      if (this.#next !== next) return;
      const before = this.counts;
      this.#next = undefined;
      this.#connectors = next.#connectors;
      this.#fencedFor = next.#fencedFor;
      const after = this.counts;
      for (const name of before.keys()) if (!after.has(name)) this.#events.lost?.(name);
      for (const [name, count] of after) this.#events.changed(name, (before.get(name) ?? 0) !== count);
    });
  }

  replay(key: string, text: string | undefined): void {
    if (this.#next === undefined) this.#apply(key, text);
    else this.#next.replay(key, text);
  }

  #apply(key: string, text: string | undefined): void {
    const value = text === undefined ? undefined : parseJsonObject(text);
    const [, kind, name = ""] =
      /^(connector|target-state|tasks-fencing|task|commit|restart-connector|logger-cluster)-(.+)$/s.exec(key) ?? [];
    if (kind === "task") {
      const [, connector = "", task = ""] = /^(.+)-(\d+)$/s.exec(name) ?? [];
      if (value !== undefined) this.#stored(connector).uncommitted.set(Number(task), toStringMap(value.properties));
      return;
    }
    if (kind === "restart-connector") {
      if (value === undefined) return;
      const includeTasks = value["include-tasks"] === true;
      this.#events.restart({ connector: name, includeTasks, onlyFailed: value["only-failed"] === true });
      return;
    }
    if (kind === "logger-cluster") this.#events.leveled(name, value?.level);
    if (kind === undefined || kind === "logger-cluster") return;
    const stored = this.#stored(name);
    const countBefore = stored.tasks.length;
    if (kind === "connector") {
      stored.config = value === undefined ? undefined : toStringMap(value.properties);
      stored.isUpgraded = value?.["samsa.version"] === undefined;
      if (stored.config === undefined) this.#connectors.delete(name);
    } else if (kind === "target-state") stored.target = targetIn(asJsonObject(value));
    else if (kind === "tasks-fencing") {
      this.#fencedFor.set(name, Number(value?.tasks ?? 1));
      stored.isUnfenced = false;
    } else if (value !== undefined) this.#commit(stored, Number(value.tasks));
    this.#events.changed(name, (this.get(name)?.tasks.length ?? 0) !== countBefore);
  }

  #commit(stored: Stored, count: number): void {
    const tasks = Array.from({ length: count }, (_, task) => stored.uncommitted.get(task));
    // Compaction can leave the commit without the tasks before it. The leader then writes them again.
    stored.tasks = tasks.every((task) => task !== undefined) ? tasks : [];
    stored.isUnfenced = true;
  }

  #stored(name: string): Stored {
    const found = this.#connectors.get(name);
    if (found !== undefined) return found;
    const stored: Stored = {
      config: undefined,
      target: "STARTED",
      tasks: [],
      isUnfenced: false,
      uncommitted: new Map(),
    };
    this.#connectors.set(name, stored);
    return stored;
  }
}

function targetIn(value: Readonly<Record<string, unknown>>): TargetState {
  const state = value["state.v2"] ?? value.state;
  return state === "PAUSED" || state === "STOPPED" ? state : "STARTED";
}

/** Kafka Connect and the first release ignore `samsa.version`. */
export function connectorConfigRecord(name: string, config: StringMap | undefined, isUpgraded = false): RecordToStore {
  return {
    key: `connector-${name}`,
    value: config && { properties: config, ...(isUpgraded ? {} : { "samsa.version": 2 }) },
  };
}

/** Workers before Kafka 3.5 do not know STOPPED, and pause such a connector. */
export function targetStateRecord(name: string, target: TargetState | undefined): RecordToStore {
  const state = target === "STOPPED" ? "PAUSED" : target;
  return { key: `target-state-${name}`, value: target && { state, "state.v2": target } };
}

export function taskConfigRecords(name: string, tasks: readonly StringMap[]): RecordToStore[] {
  return [
    ...tasks.map((properties, task) => ({ key: `task-${name}-${task}`, value: { properties } })),
    { key: `commit-${name}`, value: { tasks: tasks.length } },
  ];
}

/** Earlier tasks are fenced, so that these many may run. */
export function taskCountRecord(name: string, tasks: number): RecordToStore {
  return { key: `tasks-fencing-${name}`, value: { tasks } };
}

export function logLevelRecord(logger: string, level: string): RecordToStore {
  return { key: `logger-cluster-${logger}`, value: { level } };
}

export function restartRequestRecord({ connector, includeTasks, onlyFailed }: RestartRequest): RecordToStore {
  return {
    key: `restart-connector-${connector}`,
    value: { "include-tasks": includeTasks, "only-failed": onlyFailed },
  };
}

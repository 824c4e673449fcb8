/** The connectors at the leader of the workers. All other workers only run tasks. */
import { fenceTransactionalId } from "../tasks/source-task.ts";
import { waitForWorkOrTimeout } from "../tasks/task-context.ts";
import { ConnectorRunner } from "./connector-runner.ts";
import { transactionalIdOf, type WorkerContext } from "./connector-setup.ts";

/** Clients wait for the response. */
const endedMsMax = 20_000;
const writtenMsMax = 2000;

export class WorkerLeader {
  readonly #setup: WorkerContext;
  #leads = new Map<string, ConnectorRunner>();
  #isLeading = false;

  constructor(setup: WorkerContext) {
    this.#setup = setup;
  }

  /** This worker is the leader, perhaps already for longer. */
  begin(): void {
    if (this.#isLeading) return;
    this.#isLeading = true;
    const { configurations, statuses } = this.#setup.storage;
    // The states of deleted connectors remain if the last leader was lost.
    for (const name of new Set([...configurations.names, ...statuses.names])) this.refresh(name);
  }

  async end(): Promise<void> {
    this.#isLeading = false;
    const leads = [...this.#leads.values()];
    this.#leads = new Map();
    await Promise.all(leads.map((lead) => lead.close()));
  }

  refresh(name: string): void {
    if (!this.#isLeading) return;
    const lead = this.#leads.getOrInsertComputed(name, () => new ConnectorRunner(name, this.#setup));
    lead.refresh();
  }

  /** Unlike a deletion, it leaves the connector's notes and its progress topic. */
  forget(name: string): void {
    void this.#leads.get(name)?.close();
    this.#leads.delete(name);
  }

  restart(name: string, onlyFailed: boolean): void {
    this.#leads.get(name)?.restart(onlyFailed);
  }

  /** Resolves when the tasks of a changed connector are stored, if that does not take long. */
  async written(name: string): Promise<void> {
    await waitForWorkOrTimeout(this.#setup.kafka.cluster.world.clock, writtenMsMax, this.#leads.get(name)?.written);
  }

  /** Resolves when no task of the stopped connector can write any more, wherever it runs. */
  async ended(name: string, type: "source" | "sink"): Promise<void> {
    const { group, kafka, storage } = this.#setup;
    await group.requireLeader();
    const late = new AbortController();
    const timer = kafka.cluster.world.clock.setTimer(endedMsMax, () => late.abort());
    try {
      await this.#leads.get(name)?.settled(late.signal);
    } finally {
      timer.cancel();
    }
    if (type === "sink") return;
    const count = storage.configurations.earlierTasks(name);
    const ids = Array.from({ length: count }, (_, task) => transactionalIdOf(this.#setup, name, task));
    await Promise.all(ids.map((id) => fenceTransactionalId(kafka, id)));
  }
}

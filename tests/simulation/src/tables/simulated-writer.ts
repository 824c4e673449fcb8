/** The process beside a node that writes its tables, on a host of its own, through all restarts. */
import type { SimulatedCluster } from "@samsa/broker/simulated";
import { Kafka, silentLogger } from "@samsa/client";
import type { Clock, ObjectStore } from "@samsa/env";
import {
  FileMetadataStore,
  jsonOnlyValueReader,
  TableService,
  type TopicTableDefinition,
  Warehouse,
} from "@samsa/lake";

const commitIntervalMs = 1000;

export function warehouseIn(store: ObjectStore): Warehouse {
  return new Warehouse({ store, url: "s3://lake/shop", prefix: "shop/" });
}

export class SimulatedWriter {
  readonly host: string;
  readonly #cluster: SimulatedCluster;
  readonly #nodeId: number;
  readonly #openStore: (clock: Clock) => ObjectStore;
  #topics: readonly TopicTableDefinition[] = [];
  #running: { readonly tables: TableService; readonly kafka: Kafka } | undefined;
  #wasKilled = false;

  constructor(cluster: SimulatedCluster, nodeId: number, openStore: (clock: Clock) => ObjectStore) {
    this.host = `tables-${nodeId}`;
    this.#cluster = cluster;
    this.#nodeId = nodeId;
    this.#openStore = openStore;
  }

  get tables(): TableService {
    if (this.#running === undefined) throw new Error(`${this.host} is not running`);
    return this.#running.tables;
  }

  /** Must be called after each start of the node. While the node is down, the writer keeps its last known state. */
  followNode(): void {
    this.#cluster.tablesOf(this.#nodeId).follow((topics) => {
      this.#topics = topics;
      // By a timer, so that a frozen writer hears of it later.
      this.#cluster.simulation.world(this.host).clock.setTimer(1, () => this.#running?.tables.setTopics(this.#topics));
    });
  }

  start(): void {
    const cluster = this.#cluster;
    const world = this.#wasKilled ? cluster.simulation.restart(this.host) : cluster.simulation.world(this.host);
    const kafka = new Kafka({ brokers: cluster.bootstrapServers, world, logger: silentLogger });
    const warehouse = warehouseIn(this.#openStore(world.clock));
    const tables = new TableService({
      ...{ world, kafka, commitIntervalMs },
      versionsOf: (table) => new FileMetadataStore(warehouse, table),
      values: jsonOnlyValueReader,
      committed: ({ topicId }, offsets) => {
        if (cluster.inspect(this.#nodeId) !== undefined) cluster.tablesOf(this.#nodeId).written(topicId, offsets);
      },
    });
    this.#running = { tables, kafka };
    tables.setTopics(this.#topics);
  }

  kill(): void {
    this.#running = undefined;
    this.#wasKilled = true;
    this.#cluster.simulation.kill(this.host);
  }

  async close(): Promise<void> {
    await this.#running?.tables.close();
    await this.#running?.kafka.close();
  }
}

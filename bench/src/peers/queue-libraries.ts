/** The libraries of `queues.ts` and `scheduled-jobs.ts` behind one interface. All store jobs as JSON. */
import { createRequire } from "node:module";
import { join } from "node:path";
import { paths } from "@samsa/interop-tests/install";
import { importBundledClient } from "./client-process.ts";

export interface Payload {
  readonly number: number;
  readonly text: string;
  readonly id?: string;
  readonly group?: string;
}

export interface WorkedQueue {
  add(job: Payload): Promise<unknown>;
  addAll(jobs: readonly Payload[]): Promise<unknown>;
  /** The jobs that the server does not know to have succeeded. */
  countUnfinished(): Promise<number>;
}

export type QueueLibraryName = keyof typeof queueLibraries;

interface OpenOptions {
  /** Whether the jobs of each group run one after the other. */
  readonly isOrdered?: boolean;
}

const requirePeer = createRequire(join(paths.queueLibraries, "index.js"));

/** Opens a queue with a worker, which runs until the process ends. */
type Open = (
  address: string,
  name: string,
  concurrency: number,
  handle: (job: Payload) => Promise<void>,
  options?: OpenOptions,
) => Promise<WorkedQueue>;

export const queueLibraries = {
  async samsa(brokers, name, concurrency, handle, { isOrdered }: OpenOptions = {}) {
    const { Kafka } = await importBundledClient();
    const queue = new Kafka({ brokers }).queue<Payload>(name);
    void queue.work(({ value }) => handle(value), { concurrency, ...(isOrdered && { groupConcurrency: 1 }) });
    const add = (job: Payload) => {
      const { id, group } = job;
      return queue.add(job, id === undefined ? (group === undefined ? {} : { group }) : { id });
    };
    return {
      add,
      addAll: (jobs) => Promise.all(jobs.map(add)),
      async countUnfinished() {
        const { pending, delayed, dead } = await queue.counts();
        return pending + delayed + dead;
      },
    };
  },

  async bullmq(address, name, concurrency, handle) {
    const { Queue, Worker } = requirePeer("bullmq");
    const [host, port] = address.split(":");
    const connection = { host, port: Number(port) };
    const queue = new Queue(name, { connection, defaultJobOptions: { removeOnComplete: true } });
    await new Worker(name, ({ data }: { data: Payload }) => handle(data), { connection, concurrency }).waitUntilReady();
    return {
      add: (job) => queue.add("job", job),
      addAll: (jobs) => queue.addBulk(jobs.map((data) => ({ name: "job", data, opts: { jobId: data.id } }))),
      countUnfinished: () => queue.getJobCountByTypes("waiting", "active", "delayed", "failed"),
    };
  },

  /** One worker that fetches the first jobs of all groups together, without a pause, because polling workers are slower. */
  async pgBoss(url, name, concurrency, handle) {
    const boss = await new (requirePeer("pg-boss").PgBoss)(url).start();
    await boss.createQueue(name, { policy: "key_strict_fifo" });
    const options = { batchSize: concurrency, burstWhenBatchFull: true, pollingIntervalSeconds: 0.5 };
    const run = (jobs: { data: Payload }[]) => Promise.all(jobs.map(({ data }) => handle(data))).then(() => {});
    const worker = await boss.work(name, options, run);
    // The jobs of one INSERT have the same time, and then their ids decide the order.
    const idOf = ({ number }: Payload): string => number.toString(16).padStart(32, "0");
    const addAll = async (jobs: readonly Payload[]): Promise<void> => {
      await boss.insert(
        name,
        jobs.map((data) => ({ id: idOf(data), data, singletonKey: data.group })),
      );
      boss.notifyWorker(worker);
    };
    const counting = "SELECT count(*)::int AS jobs FROM pgboss.job WHERE state <> 'completed'";
    return {
      add: (job) => addAll([job]),
      addAll,
      countUnfinished: async () => (await boss.getDb().executeSql(counting)).rows[0].jobs,
    };
  },
} satisfies Record<string, Open>;

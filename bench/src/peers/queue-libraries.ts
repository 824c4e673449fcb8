/** The two libraries of `queues.ts` behind one interface. Both store jobs as JSON, and delete finished ones. */
import { createRequire } from "node:module";
import { join } from "node:path";
import { paths } from "@samsa/interop-tests/install";
import { importBundledClient } from "./client-process.ts";

export interface Payload {
  readonly number: number;
  readonly text: string;
}

export interface WorkedQueue {
  add(job: Payload): Promise<unknown>;
  addAll(jobs: readonly Payload[]): Promise<unknown>;
  /** The jobs that the server does not know to have succeeded. */
  countUnfinished(): Promise<number>;
}

export type QueueLibraryName = keyof typeof queueLibraries;

/** Opens a queue with a worker, which runs until the process ends. */
type Open = (
  address: string,
  name: string,
  concurrency: number,
  handle: (job: Payload) => Promise<void>,
) => Promise<WorkedQueue>;

export const queueLibraries = {
  async samsa(brokers, name, concurrency, handle) {
    const { Kafka } = await importBundledClient();
    const queue = new Kafka({ brokers }).queue<Payload>(name);
    void queue.work(({ value }) => handle(value), { concurrency });
    return {
      add: (job) => queue.add(job),
      addAll: (jobs) => Promise.all(jobs.map((job) => queue.add(job))),
      async countUnfinished() {
        const { pending, delayed, dead } = await queue.counts();
        return pending + delayed + dead;
      },
    };
  },

  async bullmq(address, name, concurrency, handle) {
    const { Queue, Worker } = createRequire(join(paths.queueLibraries, "index.js"))("bullmq");
    const [host, port] = address.split(":");
    const connection = { host, port: Number(port) };
    const queue = new Queue(name, { connection, defaultJobOptions: { removeOnComplete: true } });
    await new Worker(name, ({ data }: { data: Payload }) => handle(data), { connection, concurrency }).waitUntilReady();
    return {
      add: (job) => queue.add("job", job),
      addAll: (jobs) => queue.addBulk(jobs.map((data) => ({ name: "job", data }))),
      countUnfinished: () => queue.getJobCountByTypes("waiting", "active", "delayed", "failed"),
    };
  },
} satisfies Record<string, Open>;

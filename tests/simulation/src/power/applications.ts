/** The programs of a small shop on one host, and what the world outside has seen of them through all restarts. */
import { Kafka, type KafkaOptions, text } from "@samsa/client";
import { sleep, type World } from "@samsa/env";
import { openRegistry, registerSchema } from "@samsa/registry/server";
import { Builder } from "@samsa/streams";
import { runWithStateStorage } from "@samsa/streams/internals";
import { SimulatedDisk } from "../streams/simulated-disk.ts";

export const guarantees = ["exactly-once", "at-least-once"] as const;
/** They get records with `acks=1`. Each has its own readers, because the syncs of one would hide the faults of another. */
const plainTopics = ["orders", "clicks", "views"];
export const topics: readonly string[] = [...plainTopics, "payments", "debits", "credits", "counts", ...guarantees];

export class Applications {
  /** While this is false, nothing new is written. */
  isBusy = true;
  readonly committedTransfers = new Set<string>();
  readonly payments = new Set<string>();
  readonly addedJobs = new Set<string>();
  readonly finishedJobs = new Set<string>();
  /** What a consumer group and a share group have got of `clicks`. */
  readonly seen = { group: new Set<string>(), share: new Set<string>() };
  /** The id of each registered schema, in order. */
  readonly schemaIds: number[] = [];
  readonly failures: unknown[] = [];
  readonly #disks = { "exactly-once": new SimulatedDisk(), "at-least-once": new SimulatedDisk() };
  #next = 0;

  /** They run until their host ends. */
  start(world: World, brokers: string): void {
    const options = { brokers, world, logger: world.logger, requestTimeoutMs: 3000, connectTimeoutMs: 1000 };
    const kafka = new Kafka(options);
    const [plain, careful] = [kafka.producer({ acks: 1 }), kafka.producer()];
    const transfers = kafka.producer({ transactionalId: "transfers" });
    const mails = kafka.queue<string>("mails");
    for (const topic of plainTopics) this.#repeat(world, 600, (value) => plain.send(topic, { key: "all", value }));
    this.#repeat(world, 300, async (value) => {
      await careful.send("payments", { value });
      this.payments.add(value);
    });
    this.#repeat(world, 1000, async (value) => {
      await transfers.transaction(async (transaction) => {
        await transaction.send("debits", { value });
        await sleep(world.clock, world.random.integer(300));
        await transaction.send("credits", { value });
      });
      this.committedTransfers.add(value);
    });
    this.#repeat(world, 1000, async (value) => {
      await mails.add(value, { delayMs: world.random.integer(2) * world.random.integer(10_000) });
      this.addedJobs.add(value);
    });
    const subscription = { topics: "clicks", value: text };
    const programs = [
      mails.work(({ value }) => this.finishedJobs.add(value)),
      kafka
        .consumer({ ...subscription, group: "billing", from: "earliest" })
        .run(({ value }) => this.seen.group.add(value)),
      kafka.shareConsumer({ ...subscription, group: "packing" }).run(({ value }) => this.seen.share.add(value)),
      ...guarantees.map((guarantee) => this.#count(guarantee, options)),
      this.#register(options),
    ];
    for (const program of programs) program.catch((error: unknown) => this.failures.push(error));
  }

  async #count(guarantee: (typeof guarantees)[number], options: KafkaOptions & { world: World }): Promise<void> {
    const builder = new Builder({ key: text, value: text });
    builder.stream("orders").groupByKey().count({ store: "totals" }).toStream().mapValues(String).to(guarantee);
    const running = { ...options, applicationId: guarantee, guarantee, commitIntervalMs: 500, startTimeoutMs: 120_000 };
    await (await runWithStateStorage(builder, running, this.#disks[guarantee].storage(options.world))).ended;
  }

  async #register(options: KafkaOptions & { world: World }): Promise<void> {
    const registry = await openRegistry(options);
    registry.join({ scheme: "http", host: "registry", port: 8081 });
    this.#repeat(options.world, 1500, async (value) => {
      const schema = JSON.stringify({ type: "fixed", name: `n${value}`, size: 1 });
      const request = { schemaType: "AVRO", schema, references: [] } as const;
      const { id } = await registry.change((parts) => registerSchema(parts, value, request, { normalize: false }));
      this.schemaIds.push(id);
    });
  }

  /** A step that fails is not repeated: its outcome is unknown. */
  #repeat(world: World, pauseMsMax: number, step: (value: string) => Promise<unknown>): void {
    const repeat = async (): Promise<never> => {
      for (;;) {
        if (this.isBusy) await step(`${this.#next++}`).catch(() => {});
        await sleep(world.clock, 1 + world.random.integer(pauseMsMax));
      }
    };
    void repeat();
  }
}

/** The adders and the handlers of the jobs' scenario. They write what they see into the history. */
import { type Job, type Kafka, PermanentError, type Queue, RetryLater } from "@samsa/client";
import { type Random, sleep, type World } from "@samsa/env";
import type { Simulation } from "@samsa/env/simulated";
import { type Add, type Cancel, type JobHistory, laterMs, type Run, type Task } from "./job-history.ts";

export const queueName = "tasks";

type InTransaction = Pick<NonNullable<Parameters<Queue<Task>["add"]>[1]>, "transaction">;

export function pick<Item>(random: Random, items: readonly Item[]): Item {
  return items[random.integer(items.length)] as Item;
}

/** It makes one call at a time, and has its own ids and its own ordered group. So their order is known. */
export class Adder {
  readonly #name: string;
  readonly #simulation: Simulation;
  readonly #world: World;
  readonly #history: JobHistory;
  readonly #queue: Queue<Task>;
  readonly #producer: ReturnType<Kafka["producer"]>;

  constructor(simulation: Simulation, name: string, kafka: Kafka, history: JobHistory) {
    this.#name = name;
    this.#simulation = simulation;
    this.#world = simulation.world(name);
    this.#history = history;
    this.#queue = kafka.queue<Task>(queueName);
    this.#producer = kafka.producer({ transactionalId: name });
  }

  async run(isOver: () => boolean): Promise<void> {
    const { clock, random } = this.#world;
    while (!isOver()) {
      if (random.integer(12) === 0) await this.#actInTransaction();
      else await this.#act({}, (settle) => settle(true));
      await sleep(clock, pick(random, [0, 0, 5, 100, 600, 2000]));
    }
  }

  /** The other adder's records wait behind the open transaction. */
  async #actInTransaction(): Promise<void> {
    const { clock, random } = this.#world;
    const commits = random.integer(3) > 0;
    let finish: ((isCommitted: boolean | undefined) => void) | undefined;
    const acting = this.#producer.transaction(async (transaction) => {
      await this.#act({ transaction }, (settle) => (finish = settle));
      await sleep(clock, random.integer(300));
      if (!commits) throw new Error("The adder aborts.");
    });
    const isCommitted = await acting.then(
      () => true,
      () => (commits ? undefined : false),
    );
    finish?.(isCommitted);
  }

  /** `acknowledged` gets the function that enters the outcome. After an error the outcome stays unknown. */
  async #act(options: InTransaction, acknowledged: (settle: (isCommitted: boolean | undefined) => void) => void) {
    const { random } = this.#world;
    const { adds, cancels, runs } = this.#history;
    const fromMs = this.#simulation.nowMs;
    const period = { fromMs, toMs: Number.POSITIVE_INFINITY };
    const settle = <Call extends Add | Cancel>(call: Call, outcome: Call["outcome"]): void =>
      acknowledged((isCommitted) => {
        if (isCommitted !== undefined)
          Object.assign(call, { toMs: this.#simulation.nowMs, outcome: isCommitted ? outcome : "aborted" });
      });
    const own = adds.filter(({ id, kind }) => id?.startsWith(this.#name) && kind !== "ordered").slice(-3);
    if (own.length > 0 && random.integer(7) === 0) {
      const cancel: Cancel = { id: String(pick(random, own).id), ...period, outcome: "unknown" };
      cancels.push(cancel);
      const { transaction } = options;
      const cancelling = transaction
        ? this.#queue.cancel(cancel.id, { transaction }).then(() => "committed" as const)
        : this.#queue.cancel(cancel.id).then((isInTime) => (isInTime ? "will not start" : "too late"));
      return cancelling.then((outcome) => settle(cancel, outcome), ignoreTimeout);
    }
    const serial = adds.length;
    // Edits come above all while their job runs.
    const busy = runs.find(({ add, outcome }) => outcome === "running" && add.id?.startsWith(`${this.#name}-edit`));
    const kinds = ["plain", "single", "single", "ordered", "ordered", "edit"] as const;
    const kind = busy !== undefined && random.integer(2) === 0 ? "edit" : pick(random, kinds);
    const document = Number(busy?.add.id?.at(-1) ?? random.integer(2));
    const id = kind === "plain" ? undefined : `${this.#name}-${kind}-${kind === "edit" ? document : serial}`;
    const delayMs = kind !== "ordered" && random.integer(4) === 0 ? random.integer(3000) : 0;
    const isReplace = kind === "edit" && random.integer(2) === 0;
    const group = {
      plain: undefined,
      single: pick(random, [undefined, "red", "blue"]),
      ordered: this.#name,
      edit: document === 0 ? "red" : undefined,
    }[kind];
    const add: Add = { serial, kind, id, delayMs, isReplace, ...period, outcome: "unknown" };
    adds.push(add);
    const scheduling = {
      ...(id && { id, replace: isReplace }),
      ...(group && { group }),
      ...(kind === "single" && { priority: random.integer(3) - 1 }),
    };
    const adding = this.#queue.add({ serial }, { ...options, ...scheduling, delayMs });
    return adding.then(() => settle(add, "stored"), ignoreTimeout);
  }
}

function ignoreTimeout(error: unknown): void {
  if ((error as { code?: string }).code !== "TIMED_OUT") throw error;
}

/** Half of the calls obey their signal, and the others never read it. */
export function createHandler(simulation: Simulation, host: string, history: JobHistory) {
  const { clock, random } = simulation.world(host);
  return async (job: Job<Task>): Promise<void> => {
    const { value, group, attempt } = job;
    const add = history.adds[value.serial] as Add;
    const period = { fromMs: simulation.nowMs, toMs: Number.POSITIVE_INFINITY };
    const run: Run = { add, group, attempt, host, ...period, outcome: "running" };
    history.runs.push(run);
    const signal = random.integer(2) === 0 ? job.signal : undefined;
    job.progress(0);
    await new Promise<void>((resolve) => {
      clock.setTimer(
        pick(random, add.kind === "edit" ? [10, 1000, 2000] : [0, 0, 0, 10, 100, 400, 1000, 3000]),
        resolve,
      );
      signal?.addEventListener("abort", () => clock.setTimer(random.integer(300), resolve));
    });
    const luck = random.integer(16);
    run.toMs = simulation.nowMs;
    run.outcome = signal?.aborted ? "aborted" : luck < 3 ? "failed" : luck === 3 ? "later" : "succeeded";
    signal?.throwIfAborted();
    if (run.outcome === "later") throw new RetryLater({ afterMs: laterMs });
    if (run.outcome === "failed") throw luck === 0 ? new PermanentError("It is hopeless.") : new Error("It is down.");
  };
}

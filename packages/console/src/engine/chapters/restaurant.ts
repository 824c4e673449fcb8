/** The restaurant of chapter 10: the cooks of one group make the orders, and Dora of another group reads them too. */
import type { SentRecord } from "@samsa/client";
import type { SimulationEnvironment } from "../stage.ts";
import { type ConsumedOrder, SimulatedOrderConsumer } from "./cook.ts";

export const ordersTopic = "orders";
export const ordersPartitionCount = 3;
export const consumerHostNames = ["ada", "ben", "cleo"] as const;
export const secondGroupHostName = "dora";
const dishes = ["soup", "salad", "rice", "pizza", "curry", "pie", "pasta", "stew", "cake"];
const cookingMs = 600;
const countingMs = 250;

type Position = Pick<ConsumedOrder, "partition" | "offset">;

export interface FinishedOrder extends Position {
  readonly host: string;
}

export class ConsumerGroupScenario {
  readonly staff = new Map<string, SimulatedOrderConsumer>();
  /** In order of completion. */
  readonly finished: FinishedOrder[] = [];
  readonly #stage: SimulationEnvironment;
  readonly #guest;
  #ordered = 0;

  constructor(stage: SimulationEnvironment) {
    this.#stage = stage;
    this.#guest = stage.client("you").producer();
  }

  start(host: string): SimulatedOrderConsumer {
    const isCook = host !== secondGroupHostName;
    const cook = new SimulatedOrderConsumer(this.#stage, {
      host,
      group: isCook ? "kitchen" : "books",
      topic: ordersTopic,
      workMs: isCook ? cookingMs : countingMs,
      finished: ({ partition, offset }) => void this.finished.push({ host, partition, offset }),
    });
    this.staff.set(host, cook);
    return cook;
  }

  /** Orders a dish in each partition. */
  async order(): Promise<readonly SentRecord[]> {
    const first = this.#ordered;
    this.#ordered += ordersPartitionCount;
    return this.#guest.send(
      ordersTopic,
      Array.from({ length: ordersPartitionCount }, (_, partition) => ({
        partition,
        value: dishes[(first + partition) % dishes.length] ?? "",
      })),
    );
  }

  get ordered(): number {
    return this.#ordered;
  }

  /** Whether the bookkeeper, if there is one, has read every order. */
  get isCounted(): boolean {
    const counted = this.finished.filter(({ host }) => host === secondGroupHostName).length;
    return !this.staff.has(secondGroupHostName) || counted >= this.#ordered;
  }

  /** The cooks who have made this order: more than one if it was processed twice. */
  makersOf({ partition, offset }: Position): string[] {
    return this.finished
      .filter((done) => done.host !== secondGroupHostName && done.partition === partition && done.offset === offset)
      .map(({ host }) => host);
  }

  /** Places orders until the cook is working on one. */
  async busy(cook: SimulatedOrderConsumer): Promise<ConsumedOrder> {
    await this.#stage.until(() => cook.partitions.length > 0);
    await this.order();
    await this.#stage.until(() => cook.inHand !== undefined);
    if (cook.inHand === undefined) throw new Error("The cook has nothing in hand.");
    return cook.inHand;
  }
}

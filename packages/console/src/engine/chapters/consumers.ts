/**
 * Chapter 7: two groups read the same log independently. Ada cooks the orders and commits each one, and Dora does the
 * bookkeeping. When Ada's computer crashes, the result depends on what came first: the work or the commit.
 */
import type { TutorialChapter } from "../chapter.ts";
import { runActionsInSequence } from "../serialize-actions.ts";
import { type Order, OrderReader } from "./order-reader.ts";

const topic = "orders";
const menu = ["soup", "rice", "tea", "cake", "stew", "toast"];
/** How long it takes to cook an order, to book it, and to restart after a crash. */
const workMs = 300;
const bookMs = 120;
const downMs = 400;

export interface ConsumersChapterState {
  /** The offset from which Ada continues after a crash. */
  readonly committed: number;
  /** The order that Ada is cooking. */
  readonly inHand: Order | undefined;
  readonly isAdaRunning: boolean;
  /** How often each order was cooked. */
  readonly made: readonly number[];
  /** The next offset for the bookkeeping. */
  readonly booked: number;
}

const commitCode = { file: "packages/coordinator/src/offsets/offset-commit.ts", name: "offsetCommit" };
const fetchCode = { file: "packages/broker/src/handlers/groups/offset-fetch.ts", name: "offsetFetchHandler" };
const command = `samsa consume ${topic} --group kitchen --max-messages 1`;

export const consumersChapter: TutorialChapter<ConsumersChapterState> = {
  cluster: { nodes: 1 },
  shows: ({ api, values }) => api === "OffsetCommit" || api === "OffsetFetch" || values.length > 0,
  async begin(stage) {
    const guests = stage.client("guests");
    const producer = guests.producer();
    const readerOf = (host: string, group: string) => new OrderReader(stage, { host, group, topic });
    const made: number[] = [];
    let [committed, booked, isAdaRunning] = [0, 0, true];
    let inHand: Order | undefined;
    await guests.admin().topics.create([{ name: topic, partitions: 1 }]);
    await receiveOrders();
    const dora = readerOf("dora", "books");
    let ada = readerOf("ada", "kitchen");
    stage.explain(
      `${menu.length} orders have come in. Ada cooks them, and Dora, the bookkeeper, counts them. Neither has started.`,
    );

    async function receiveOrders(): Promise<void> {
      await producer.send(
        topic,
        menu.map((value) => ({ value })),
      );
      made.push(...menu.map(() => 0));
    }

    async function take(): Promise<Order> {
      if (committed === made.length) await receiveOrders();
      inHand = await ada.take();
      return inHand;
    }

    async function make({ offset }: Order): Promise<void> {
      await stage.sleep(workMs);
      made[offset] = (made[offset] ?? 0) + 1;
      inHand = undefined;
    }

    async function commit(order: Order): Promise<void> {
      await ada.commit(topic, order.offset + 1);
      committed = order.offset + 1;
    }

    /** The number of orders that a consumer still has before it. */
    const lagOf = (next: number): number => made.length - next;

    async function work(): Promise<Order> {
      const order = await take();
      stage.explain(`Ada makes the ${order.value}.`);
      await make(order);
      stage.explain("Ada tells the broker that it is made.");
      await commit(order);
      return order;
    }

    /** Kills Ada's process, whatever it is doing. A new one reads the committed offset, and cooks the next order. */
    async function crash(): Promise<Order> {
      stage.simulation.kill("ada");
      [isAdaRunning, inHand] = [false, undefined];
      await stage.pause("Ada’s computer has crashed. It does not know any more what she has made.");
      await stage.sleep(downMs);
      stage.simulation.restart("ada");
      isAdaRunning = true;
      stage.explain("The computer runs again, and asks the broker where Ada was.");
      ada = readerOf("ada", "kitchen");
      return work();
    }

    async function workOnce(): Promise<void> {
      stage.explain("Ada reads the next order.");
      const { offset, value } = await work();
      stage.finish("work");
      const left = lagOf(committed) === 1 ? "1 order" : `${lagOf(committed)} orders`;
      const text = `The ${value} is made, and the broker knows it. Ada continues with entry ${offset + 1}. She has ${left} to go.`;
      stage.explain(text, { code: commitCode, command });
    }

    async function book(): Promise<void> {
      if (committed === made.length) await receiveOrders();
      if (booked === made.length) throw new Error("Dora has read all orders already.");
      stage.explain("Dora reads one order after the other.");
      while (booked < made.length) {
        await dora.take();
        await stage.sleep(bookMs);
        booked++;
      }
      await dora.commit(topic, booked);
      const isLeft = lagOf(committed) > 0;
      stage.finish("book", isLeft ? "all" : "nothing");
      stage.explain(
        `Dora has read every order, and Ada still has ${lagOf(committed)} to make. Reading does not remove entries from a log.`,
        {
          code: commitCode,
          command: "samsa groups",
        },
      );
    }

    async function crashAfterCommit(): Promise<void> {
      if (committed === 0) throw new Error("Let Ada make an order first.");
      stage.explain("The broker knows every order that Ada has made. Now her computer crashes.");
      const { offset } = await crash();
      stage.finish("crash");
      stage.explain(
        `The broker knew where Ada was, so she continued with entry ${offset}. Nothing is lost, and nothing was made twice.`,
        {
          code: fetchCode,
          command,
        },
      );
    }

    async function crashBeforeCommit(): Promise<void> {
      stage.explain("Ada reads the next order, and makes it.");
      const order = await take();
      await make(order);
      await stage.pause(`The ${order.value} is made. Ada is about to tell the broker.`);
      await crash();
      if (made[order.offset] === 2) stage.finish("twice", "twice");
      stage.explain(
        `The broker did not know that the ${order.value} was made. So Ada got the order again, and made it twice.`,
        {
          code: fetchCode,
          command,
        },
      );
    }

    async function crashBeforeWork(): Promise<void> {
      stage.explain("Ada reads the next order. This time she tells the broker before she cooks.");
      const order = await take();
      await commit(order);
      await stage.pause(`The broker has noted that the ${order.value} is made. Ada has only just begun.`);
      await crash();
      if (made[order.offset] === 0) stage.finish("never", "never");
      stage.explain(
        `For the broker, the ${order.value} was made, so Ada continued with the next order. Nobody will ever make the ${order.value}.`,
        {
          code: fetchCode,
          command,
        },
      );
    }

    return {
      actions: runActionsInSequence({ work: workOnce, book, crashAfterCommit, crashBeforeCommit, crashBeforeWork }),
      state: () => ({ committed, inHand, isAdaRunning, made: [...made], booked }),
    };
  },
};

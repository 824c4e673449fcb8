/**
 * Chapter 10: three cooks share the orders of a restaurant, and a second group reads all of them again. One cook
 * crashes during an order, and another one freezes.
 */
import type { TutorialChapter } from "../chapter.ts";
import type { EventExplanation } from "../frame.ts";
import { runActionsInSequence } from "../serialize-actions.ts";
import type { SimulationEnvironment } from "../stage.ts";
import type { SimulatedOrderConsumer } from "./cook.ts";
import {
  ConsumerGroupScenario,
  consumerHostNames,
  type FinishedOrder,
  ordersPartitionCount,
  ordersTopic,
  secondGroupHostName,
} from "./restaurant.ts";

/** A member without heartbeats is removed after this time. */
const sessionMs = 1500;
const names: Readonly<Record<string, string>> = { ada: "Ada", ben: "Ben", cleo: "Cleo" };
const givenUp: Omit<EventExplanation, "text"> = {
  code: { file: "packages/coordinator/src/consumer-groups/members/remove-members.ts", name: "removeConsumerMembers" },
  command: "samsa groups describe --group kitchen --members",
};

export interface GroupMemberView {
  readonly host: string;
  readonly state: "works" | "away" | "frozen";
  /** The partitions that the cook believes it has. */
  readonly partitions: readonly number[];
  /** The current order. */
  readonly inHand: string | undefined;
}

export interface GroupsChapterState {
  readonly staff: readonly GroupMemberView[];
  readonly finished: readonly FinishedOrder[];
}

export const groupsChapter: TutorialChapter<GroupsChapterState> = {
  cluster: {
    nodes: 1,
    settings: {
      "group.consumer.min.session.timeout.ms": String(sessionMs),
      "group.consumer.session.timeout.ms": String(sessionMs),
      "group.consumer.min.heartbeat.interval.ms": "200",
      "group.consumer.heartbeat.interval.ms": "200",
      "group.consumer.assignment.interval.ms": "0",
    },
  },
  shows: ({ api, values }) => api === "Produce" || values.length > 0,
  async begin(stage) {
    await stage
      .client("you")
      .admin()
      .topics.create([{ name: ordersTopic, partitions: ordersPartitionCount }]);
    const restaurant = new ConsumerGroupScenario(stage);
    for (const host of consumerHostNames) restaurant.start(host);
    await stage.until(() => [...restaurant.staff.values()].every((cook) => cook.partitions.length === 1));
    stage.explain(
      "Three cooks share the work of one kitchen. The log of orders has three partitions, and each cook has one.",
    );
    const frozen = new Set<string>();
    return {
      actions: runActionsInSequence({
        order: () => order(stage, restaurant),
        again: () => again(stage, restaurant),
        kill: () => kill(stage, restaurant),
        revive: () => revive(stage, restaurant),
        freeze: () => freeze(stage, restaurant, frozen),
      }),
      state: () => ({
        staff: [...consumerHostNames, secondGroupHostName].map((host) =>
          shown(host, restaurant.staff.get(host), frozen),
        ),
        finished: [...restaurant.finished],
      }),
    };
  },
};

function shown(host: string, cook: SimulatedOrderConsumer | undefined, frozen: ReadonlySet<string>): GroupMemberView {
  const state = cook === undefined ? "away" : frozen.has(host) ? "frozen" : "works";
  return { host, state, partitions: cook?.partitions ?? [], inHand: cook?.inHand?.value };
}

async function order(stage: SimulationEnvironment, restaurant: ConsumerGroupScenario): Promise<void> {
  stage.explain("Three orders come in, one for each partition.");
  const orders = await restaurant.order();
  await stage.until(() => orders.every((each) => restaurant.makersOf(each).length > 0));
  await stage.until(() => restaurant.isCounted);
  stage.finish("order");
  stage.explain("Each order was made once, by the cook who has its partition.", {
    code: { file: "packages/coordinator/src/consumer-groups/target-assignment.ts", name: "resolveTargetAssignment" },
    command: `samsa consume ${ordersTopic} --group kitchen`,
  });
}

async function again(stage: SimulationEnvironment, restaurant: ConsumerGroupScenario): Promise<void> {
  if (restaurant.staff.has(secondGroupHostName))
    throw new Error("Dora reads along already. Order something, and she gets it.");
  if (restaurant.ordered === 0) await restaurant.order();
  stage.explain("Dora joins as the only member of the group “books”.");
  restaurant.start(secondGroupHostName);
  await stage.until(() => restaurant.isCounted);
  stage.finish("again", "all");
  stage.explain("Dora has got every order, from the first one on. Each group reads the log for itself.", {
    code: { file: "packages/coordinator/src/offsets/offset-fetch.ts", name: "offsetFetch" },
    command: `samsa consume ${ordersTopic} --group books --from-beginning`,
  });
}

async function kill(stage: SimulationEnvironment, restaurant: ConsumerGroupScenario): Promise<void> {
  const ada = restaurant.staff.get("ada");
  if (ada === undefined) throw new Error("Ada’s computer is off already. Let her come back first.");
  stage.explain("Three more orders come in.");
  const inHand = await restaurant.busy(ada);
  stage.simulation.kill("ada");
  restaurant.staff.delete("ada");
  await stage.pause(`Ada’s computer has crashed while she was making the ${inHand.value}. Nobody has noticed yet.`);
  stage.explain("The broker waits for a heartbeat: the message with which each member says that it is still there.");
  await stage.until(() => restaurant.makersOf(inHand).length > 0);
  const [heir = ""] = restaurant.makersOf(inHand);
  stage.finish("kill", "other");
  stage.explain(
    `After ${sessionMs / 1000} seconds without a heartbeat from Ada, the broker gave her partition to ${names[heir]}, who has made the ${inHand.value}.`,
    givenUp,
  );
}

async function revive(stage: SimulationEnvironment, restaurant: ConsumerGroupScenario): Promise<void> {
  if (restaurant.staff.has("ada")) throw new Error("Ada is here.");
  stage.explain("Ada comes back.");
  stage.simulation.restart("ada");
  const ada = restaurant.start("ada");
  await stage.until(() => ada.partitions.length > 0);
  stage.explain("Ada is back, and the broker has distributed the partitions again.", givenUp);
}

async function freeze(
  stage: SimulationEnvironment,
  restaurant: ConsumerGroupScenario,
  frozen: Set<string>,
): Promise<void> {
  const ben = restaurant.staff.get("ben");
  if (ben === undefined || frozen.has("ben")) throw new Error("Ben is frozen already.");
  stage.explain("Three more orders come in.");
  const inHand = await restaurant.busy(ben);
  stage.simulation.freeze("ben");
  frozen.add("ben");
  await stage.pause(`Ben’s computer freezes while he makes the ${inHand.value}, like a closed laptop.`);
  stage.explain("The broker waits for a heartbeat from Ben.");
  await stage.until(() => restaurant.makersOf(inHand).length > 0);
  const [heir = ""] = restaurant.makersOf(inHand);
  await stage.pause(`${names[heir]} got Ben’s partition, and has made the ${inHand.value}. Now Ben wakes up.`, givenUp);
  stage.simulation.thaw("ben");
  frozen.delete("ben");
  await stage.until(() => restaurant.makersOf(inHand).length > 1);
  await stage.pause(`Ben has finished his ${inHand.value}, too. Now it has been made twice.`);
  await stage.until(() => ben.refused.some(({ offset }) => offset === inHand.offset));
  stage.finish("freeze", restaurant.makersOf(inHand).length > 1 ? "twice" : "once");
  stage.explain(
    `The broker refused Ben’s commit, because the partition was not his any more. But the ${inHand.value} was made twice.`,
    { ...givenUp, code: { file: "packages/coordinator/src/offsets/offset-commit.ts", name: "offsetCommit" } },
  );
  await stage.until(() => ben.partitions.length > 0);
}

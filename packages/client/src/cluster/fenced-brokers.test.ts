/** Broker 1 leaves the metadata while a request waits for it. Both brokers are bootstrap addresses, unless noted. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger, sleep } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { findCoordinatorRequest } from "@samsa/protocol/messages/find-coordinator-request";
import { findCoordinatorResponse } from "@samsa/protocol/messages/find-coordinator-response";
import { heartbeatRequest } from "@samsa/protocol/messages/heartbeat-request";
import { heartbeatResponse } from "@samsa/protocol/messages/heartbeat-response";
import { joinGroupRequest } from "@samsa/protocol/messages/join-group-request";
import { joinGroupResponse } from "@samsa/protocol/messages/join-group-response";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import { produceRequest } from "@samsa/protocol/messages/produce-request";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { Kafka } from "../kafka.ts";
import { ScriptedBroker } from "../testing/scripted-broker.ts";
import { Deadline } from "./deadline.ts";

const heartbeatApi = { request: heartbeatRequest, response: heartbeatResponse };
const joinApi = { request: joinGroupRequest, response: joinGroupResponse };
const addressOf = (nodeId: number) => ({ nodeId, host: `broker-${nodeId}`, port: 9092 });

class Scene {
  readonly simulation = createSimulation({ seed: 1 });
  readonly clock = this.simulation.world("client").clock;
  readonly brokers = ["broker-1", "broker-2", "balancer"].map((host) => this.#broker(host));
  listed = [1, 2];
  /** Each of these lists is returned once, before `listed`. */
  readonly stale: number[][] = [];
  /** How long broker 1 holds a request. */
  delayMs = 0;
  kafka = this.connect(["broker-1", "broker-2"]);

  connect(brokers: string[]): Kafka {
    return new Kafka({ brokers, world: this.simulation.world("client"), logger: silentLogger });
  }

  #broker(host: string): ScriptedBroker {
    const world = this.simulation.world(host);
    const delayed = <Response>(response: Response) =>
      sleep(world.clock, host === "broker-2" ? 0 : this.delayMs).then(() => response);
    const partitionResponses = [{ index: 0, baseOffset: 0 }];
    return new ScriptedBroker(world)
      .on(metadataRequest, metadataResponse, () => ({
        brokers: (this.stale.shift() ?? this.listed).map(addressOf),
        topics: [{ name: "t", partitions: [{ partitionIndex: 0, leaderId: this.listed[0] as number }] }],
      }))
      .on(findCoordinatorRequest, findCoordinatorResponse, () => ({
        coordinators: [{ key: "g", ...addressOf(this.listed[0] as number) }],
      }))
      .on(heartbeatRequest, heartbeatResponse, () => delayed({}))
      .on(joinGroupRequest, joinGroupResponse, () => delayed({}))
      .on({ ...produceRequest, highestVersion: 9 }, produceResponse, () =>
        delayed({ responses: [{ name: "t", partitionResponses }] }),
      );
  }

  /** Resolves to the duration, with all retries. */
  async call(api: typeof heartbeatApi | typeof joinApi) {
    const target = { group: "g" };
    const { cluster } = this.kafka;
    const [startMs, deadline] = [this.simulation.nowMs, new Deadline(this.clock, 120_000)];
    const send = () => cluster.send(target, api as typeof heartbeatApi, () => ({ groupId: "g" }), { deadline });
    await cluster.persist("a request", deadline, send, target);
    return this.simulation.nowMs - startMs;
  }

  counts(api: string): number[] {
    return this.brokers.map((broker) => broker.count(api));
  }
}

function scenario(title: string, play: (scene: Scene) => Promise<void>): void {
  test(title, () => {
    const scene = new Scene();
    const playing = async (): Promise<void> => {
      for (const broker of scene.brokers) await broker.listen();
      await scene.kafka.cluster.allTopics(new Deadline(scene.clock, 1000));
      await play(scene);
      await scene.kafka.close();
    };
    return scene.simulation.settle(playing(), { eventsMax: 200_000 });
  });
}

for (const connection of ["open", "new"])
  scenario(
    `a request to a frozen broker moves within 2 s after its fencing (${connection} connection)`,
    async (scene) => {
      await scene.call(heartbeatApi);
      if (connection === "new") scene.brokers[0]?.cutConnections();
      await sleep(scene.clock, 100);
      scene.simulation.freeze("broker-1");
      const calling = scene.call(heartbeatApi);
      await sleep(scene.clock, 1500);
      scene.listed = [2];
      assert((await calling) < 3500);
    },
  );

scenario(
  "a broker that has left the metadata but responds, as in a controlled shutdown, gets no retry",
  async (scene) => {
    await scene.call(heartbeatApi);
    [scene.listed, scene.delayMs] = [[2], 800];
    for (let calls = 0; calls < 5; calls++) await scene.call(heartbeatApi);
    assert.deepEqual(scene.counts("Heartbeat"), [6, 0, 0]);
  },
);

scenario("a broker that is missing in one stale response, or is fenced briefly, keeps its requests", async (scene) => {
  scene.delayMs = 10_000;
  scene.stale.push([2]);
  await scene.call(joinApi);
  assert.deepEqual([scene.stale, scene.counts("JoinGroup")], [[], [1, 0, 0]]);
});

scenario("a producer without idempotence does not repeat a batch that a fenced broker still writes", async (scene) => {
  await scene.call(heartbeatApi);
  scene.delayMs = 10_000;
  const sending = scene.kafka.producer({ idempotent: false }).send("t", { value: "once" });
  await sleep(scene.clock, 500);
  scene.listed = [2];
  assert((await scene.call(heartbeatApi)) < 3000);
  await sending;
  assert.deepEqual(scene.counts("Produce"), [1, 0, 0]);
});

scenario("a bootstrap address that is no broker's, such as a load balancer's, keeps its requests", async (scene) => {
  await scene.kafka.close();
  scene.kafka = scene.connect(["balancer"]);
  scene.delayMs = 10_000;
  const deadline = new Deadline(scene.clock, 60_000);
  const connection = await scene.kafka.cluster.connection("any", deadline, "commits");
  await scene.kafka.cluster.allTopics(deadline);
  await connection.call(joinApi, () => ({ groupId: "g" }));
  assert.deepEqual(scene.counts("JoinGroup"), [0, 0, 1]);
});

scenario("the requests for the list of brokers become rarer during a long rebalance", async (scene) => {
  scene.delayMs = 29_000;
  await scene.call(joinApi);
  const count = scene.counts("Metadata").reduce((sum, each) => sum + each);
  assert(count > 10 && count < 45, `${count} requests`);
});

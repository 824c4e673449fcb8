/**
 * The same scenarios on kafkajs and on `@samsa/kafkajs`, with equal results, events, commits and errors.
 * SAMSA_SCENARIOS=core runs the short form.
 */
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import * as adapter from "@samsa/kafkajs";
import kafkajs from "kafkajs";
import { nodePassword, securedSettings } from "../logins/secured-settings.ts";
import {
  brokerUnderTest,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";
import { adminScenarios } from "./admin-scenarios.ts";
import { consumerScenarios } from "./consumer-scenarios.ts";
import { producerScenarios } from "./producer-scenarios.ts";
import { type Library, type Scenario, ScenarioContext } from "./scenario.ts";

const all = [...producerScenarios, ...consumerScenarios, ...adminScenarios];
const scenarios = all.filter(({ isCore }) => isCore || process.env.SAMSA_SCENARIOS !== "core");

let setup: NodeSetup;
let broker: RunningBroker;

async function transcriptOf(scenario: Pick<Scenario, "run">, library: Library, name: string): Promise<string[]> {
  const sasl = { mechanism: "plain", username: "shop", password: nodePassword } as const;
  const context = new ScenarioContext(library, { brokers: [setup.bootstrap], sasl }, name);
  try {
    await context.admin.connect();
    await scenario.run(context);
    return [...context.transcript];
  } finally {
    await context.close();
  }
}

before(async () => {
  const properties = {
    ...securedSettings(),
    "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users": "User:node;User:shop",
    "offsets.topic.num.partitions": "1",
    "transaction.state.log.num.partitions": "1",
  };
  setup = await setUpNode({ properties });
  broker = await startBroker(brokerUnderTest, setup);
  // kafkajs gives up when the coordinators take long to start.
  const startCoordinators = async ({ topic, admin, producer }: ScenarioContext) => {
    await admin.describeGroups([topic]);
    await (await producer({ transactionalId: topic })).transaction();
  };
  await transcriptOf({ run: startCoordinators }, adapter as unknown as Library, "coordinators");
});

after(async () => {
  await broker?.stop();
  if (setup !== undefined) removeSetup(setup);
});

describe("kafkajs and @samsa/kafkajs", { concurrency: 4 }, () => {
  for (const [index, scenario] of scenarios.entries())
    test(`@samsa/kafkajs behaves like kafkajs: ${scenario.title}`, async () => {
      const [expected, actual] = await Promise.all([
        transcriptOf(scenario, kafkajs, `real${index}x`),
        transcriptOf(scenario, adapter as unknown as Library, `ours${index}x`),
      ]);
      assert(expected.length > 0);
      assert.deepEqual(actual, expected);
    });
});

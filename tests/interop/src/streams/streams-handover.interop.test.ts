/**
 * A running application migrates from Kafka Streams to Samsa and back, on one cluster and under one application id,
 * with its aggregates and tables. Its output must be the same as in a run without interruptions, record by record.
 *
 * With the streams protocol members of both kinds share the tasks for a while, and the broker compares their topologies
 * field by field. With the classic one they take turns.
 */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Kafka } from "@samsa/client";
import { streamsGroupDescribeRequest } from "@samsa/protocol/messages/streams-group-describe-request";
import { streamsGroupDescribeResponse } from "@samsa/protocol/messages/streams-group-describe-response";
import { openRawConnection, type RawConnection } from "../requests/raw-connection.ts";
import { sendRequest } from "../requests/raw-coordinators.ts";
import {
  brokerUnderTest,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";
import { HandoverRun, type HandoverRunOptions } from "./handover-run.ts";
import { quickStreamsGroups } from "./watched-cluster.ts";

const properties = { ...quickStreamsGroups, "group.min.session.timeout.ms": "1000" };
const describeGroups = { request: streamsGroupDescribeRequest, response: streamsGroupDescribeResponse, version: 0 };
/** The exit code of a JVM after a clean shutdown by SIGTERM. */
const javaStopped = 143;

let setup: NodeSetup;
let broker: RunningBroker;
let connection: RawConnection;
let kafka: Kafka;

before(async () => {
  setup = await setUpNode({ properties });
  broker = await startBroker(brokerUnderTest, setup);
  connection = await openRawConnection(setup.bootstrap);
  kafka = new Kafka({ brokers: setup.bootstrap });
});

after(async () => {
  connection?.close();
  await kafka?.close();
  await broker?.stop();
  if (setup !== undefined) removeSetup(setup);
});

/** The number of active tasks of each member; empty while tasks move. */
async function taskCounts(groupId: string): Promise<number[]> {
  const { groups } = await sendRequest(connection, describeGroups, { groupIds: [groupId] }, ["GROUP_ID_NOT_FOUND"]);
  if (groups[0]?.groupState !== "Stable") return [];
  return groups[0].members.map(({ assignment }) => assignment.activeTasks.flatMap((ids) => ids.partitions).length);
}

async function handOver(
  protocol: HandoverRunOptions["protocol"],
  choreography: (run: HandoverRun, application: string) => Promise<void>,
): Promise<void> {
  const application = `handover-${protocol}`;
  const { bootstrap, directory } = setup;
  const run = await HandoverRun.start({ kafka, bootstrap, directory, application, protocol });
  try {
    await choreography(run, application);
    await run.verify();
  } finally {
    await run.close();
  }
}

test(`Kafka Streams and Samsa share the tasks of one group, and resume each other's work (${brokerUnderTest})`, () =>
  handOver("streams", async (run, application) => {
    const areShared = async (): Promise<boolean> => {
      const counts = await taskCounts(application);
      return counts.length === 2 && counts.every((count) => count > 0);
    };
    const firstJava = run.startJava();
    await run.order();
    const samsa = run.startSamsa();
    await run.until("both have tasks", areShared);
    await run.order();
    assert.equal(await firstJava.end("SIGTERM"), javaStopped, firstJava.output().slice(-6000));
    await run.order();
    run.startJava();
    await run.until("both have tasks again", areShared);
    await run.order();
    assert.equal(await samsa.end("SIGTERM"), 0, samsa.output().slice(-6000));
    await run.order();
  }));

test(`Samsa takes over a classic Kafka Streams group after its members left, and hands the group back (${brokerUnderTest})`, () =>
  handOver("classic", async (run) => {
    const firstJava = run.startJava();
    await run.order();
    assert.equal(await firstJava.end("SIGTERM"), javaStopped, firstJava.output().slice(-6000));
    const samsa = run.startSamsa();
    await samsa.printed(/still has members with the classic protocol/);
    await run.order();
    assert.equal(await samsa.end("SIGTERM"), 0, samsa.output().slice(-6000));
    run.startJava();
    await run.order();
  }));

/**
 * A thread of a streams group by raw frames (KIP-1071), for suites that need a group in a known state: it sends
 * heartbeats only on request.
 */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import type { Encodable } from "@samsa/protocol";
import {
  type StreamsGroupHeartbeatRequest,
  streamsGroupHeartbeatRequest,
} from "@samsa/protocol/messages/streams-group-heartbeat-request";
import {
  type StreamsGroupHeartbeatResponse,
  streamsGroupHeartbeatResponse,
} from "@samsa/protocol/messages/streams-group-heartbeat-response";
import type { RawConnection } from "./raw-connection.ts";
import { sendRequest } from "./raw-coordinators.ts";

const heartbeat = { request: streamsGroupHeartbeatRequest, response: streamsGroupHeartbeatResponse, version: 0 };
const pauseMs = 20;
const deadlineMs = 60_000;

type Tasks = NonNullable<StreamsGroupHeartbeatResponse["activeTasks"]>;

export class StreamsMember {
  /** The connection to the current broker. */
  connection: RawConnection;
  readonly #join: Encodable<StreamsGroupHeartbeatRequest>;
  readonly groupId: string;
  readonly memberId: string;
  generation = 0;
  active: Tasks = [];
  standby: Tasks = [];

  /** `join`: the topology and further fields of the first heartbeat. */
  constructor(
    connection: RawConnection,
    { groupId, memberId }: { readonly groupId: string; readonly memberId: string },
    join: Encodable<StreamsGroupHeartbeatRequest>,
  ) {
    this.connection = connection;
    this.#join = { rebalanceTimeoutMs: deadlineMs, processId: memberId, ...join };
    this.groupId = groupId;
    this.memberId = memberId;
  }

  /** Sends a heartbeat with its tasks, and accepts the new assignment. */
  async beat(): Promise<StreamsGroupHeartbeatResponse> {
    const reply = await sendRequest(this.connection, heartbeat, {
      ...{ groupId: this.groupId, memberId: this.memberId, memberEpoch: this.generation },
      ...(this.generation === 0 ? this.#join : {}),
      ...{ activeTasks: this.active, standbyTasks: this.standby, warmupTasks: [] },
    });
    this.generation = reply.memberEpoch;
    if (reply.activeTasks !== null) this.active = reply.activeTasks;
    if (reply.standbyTasks !== null) this.standby = reply.standbyTasks;
    return reply;
  }

  async leave(): Promise<void> {
    await sendRequest(this.connection, heartbeat, { groupId: this.groupId, memberId: this.memberId, memberEpoch: -1 });
  }
}

/** Sends heartbeats of all members in turn until they have the same epoch and all tasks are assigned. */
export async function settleTasks(members: readonly StreamsMember[], taskCount: number): Promise<void> {
  const untilMs = Date.now() + deadlineMs;
  const countOf = ({ active }: StreamsMember) => active.flatMap(({ partitions }) => partitions).length;
  const isSettled = () =>
    new Set(members.map(({ generation }) => generation)).size === 1 &&
    members.reduce((sum, member) => sum + countOf(member), 0) === taskCount &&
    members.every((member) => countOf(member) > 0);
  for (const member of members) await member.beat();
  while (!isSettled()) {
    assert(
      Date.now() < untilMs,
      `${members.map(({ generation, active }) => `${generation} ${JSON.stringify(active)}`)}`,
    );
    await sleep(pauseMs);
    for (const member of members) await member.beat();
  }
}

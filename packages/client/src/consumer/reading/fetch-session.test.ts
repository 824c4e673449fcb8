/**
 * Whatever happens to requests and responses, the broker reads exactly the partitions that are requested, from where
 * they are requested. The broker here is a model of Kafka's.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { errorCode } from "@samsa/protocol";
import type { FetchResponse } from "@samsa/protocol/messages/fetch-response";
import type { FetchRequestPartitions } from "./fetch-request.ts";
import { FetchSession } from "./fetch-session.ts";
import { ConsumedPartitionState } from "./partition-state.ts";

const epochMax = 2 ** 31 - 1;

/** Remembers one session, as a broker does. */
class ModelBroker {
  id = 0;
  epoch = 0;
  reads = new Map<string, string>();
  hasRoom = true;

  respond({ sessionId, sessionEpoch, hasIds, positions, forgotten }: FetchRequestPartitions): FetchResponse {
    const nameOf = ({ topic, topicId, partition }: (typeof positions)[number]) =>
      `${hasIds ? topicId : topic} ${partition}`;
    const named = positions.map(
      (position) => [nameOf(position), `${position.offset} in ${position.leaderEpoch}`] as const,
    );
    if (sessionEpoch === 0) {
      this.reads = new Map(named);
      this.id = this.hasRoom ? this.id + 1 : 0;
      this.epoch = 1;
      return response(errorCode.NONE, this.id);
    }
    if (sessionId !== this.id) return response(errorCode.FETCH_SESSION_ID_NOT_FOUND);
    if (sessionEpoch !== this.epoch) return response(errorCode.INVALID_FETCH_SESSION_EPOCH);
    this.epoch = this.epoch === epochMax ? 1 : this.epoch + 1;
    for (const [name, position] of named) this.reads.set(name, position);
    for (const position of forgotten) this.reads.delete(nameOf(position));
    return response(errorCode.NONE, this.id);
  }
}

function response(code: number, sessionId = 0): FetchResponse {
  return { errorCode: code, sessionId, throttleTimeMs: 0, responses: [], nodeEndpoints: [] };
}

test("the consumer's fetch session stays in sync with the broker's despite lost and rejected requests", () => {
  const { random } = createSimulation({ seed: 1 }).world("client");
  const pairs = [0, 1].map(() => ({ session: new FetchSession(), broker: new ModelBroker() }));
  const states = ["orders", "bills"].flatMap((topic) =>
    [0, 1, 2].map((partition) => new ConsumedPartitionState({ topic, partition })),
  );
  for (const state of states) state.seek(0);
  const topicIds: Record<string, string | undefined> = { orders: "first", bills: "second" };
  let incremental = 0;
  for (let round = 0; round < 4000; round++) {
    const { session, broker } = pairs[random.integer(2)] as (typeof pairs)[number];
    const topic = random.integer(2) === 0 ? "orders" : "bills";
    const faults: (() => void)[] = [
      () => session.lost(),
      // The broker has started again, or needed the room.
      () => void Object.assign(broker, { id: 1000 + random.integer(1000) }),
      () => void Object.assign(broker, { hasRoom: !broker.hasRoom }),
      () => void Object.assign(topicIds, { [topic]: `new ${round}` }),
      () => void Object.assign(topicIds, { [topic]: undefined }),
      // The partition was revoked and assigned again.
      () => void states.splice(0, 1, new ConsumedPartitionState({ topic: "orders", partition: 0 })),
    ];
    if (random.integer(10) === 0) faults[random.integer(faults.length)]?.();
    const requested = states.filter(() => random.integer(4) > 0);
    for (const state of requested) {
      state.topicId = topicIds[state.topic];
      if (state.fetchOffset === undefined || random.integer(3) === 0)
        state.seek(random.integer(100), random.integer(3));
    }
    const request = session.request(requested);
    const isIncremental = request.sessionEpoch > 0;
    if (!session.handleResponse(broker.respond(request))) continue;
    if (isIncremental) incremental++;
    const now = requested.map(({ topic: name, topicId, partition, fetchOffset, fetchEpoch }) => [
      `${request.hasIds ? topicId : name} ${partition}`,
      `${fetchOffset} in ${fetchEpoch}`,
    ]);
    assert.deepEqual(Object.fromEntries(broker.reads), Object.fromEntries(now), `round ${round}`);
    for (const state of requested) {
      const { topic: name, topicId = "", partition } = state;
      const found = request.hasIds ? session.find("", topicId, partition) : session.find(name, "", partition);
      assert.equal(found?.state, state);
    }
  }
  assert(incremental > 1000, `only ${incremental} requests belong to an open session`);
});

test("the consumer's fetch session epoch wraps around after its maximum", () => {
  const session = new FetchSession();
  const state = new ConsumedPartitionState({ topic: "orders", partition: 0 });
  state.seek(0);
  assert.equal(session.request([state]).sessionEpoch, 0);
  session.handleResponse(response(errorCode.NONE, 7));
  session.epoch = epochMax;
  assert.equal(session.request([state]).sessionEpoch, epochMax);
  session.handleResponse(response(errorCode.NONE, 7));
  const next = session.request([state]);
  assert.deepEqual([next.sessionId, next.sessionEpoch, next.positions], [7, 1, []]);
});

test("a partition that is assigned again begins a new session, so that the broker tells its end", () => {
  const [session, broker] = [new FetchSession(), new ModelBroker()];
  const assign = (): ConsumedPartitionState => {
    const state = new ConsumedPartitionState({ topic: "orders", partition: 0 });
    state.seek(0);
    return state;
  };
  const first = assign();
  session.handleResponse(broker.respond(session.request([first])));
  first.transition("unassigned");
  const { sessionEpoch, positions } = session.request([assign()]);
  assert.deepEqual([sessionEpoch, positions.length], [0, 1]);
});

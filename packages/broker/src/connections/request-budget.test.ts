/**
 * The budget of requests alone: which connections are paused when it is full, when they resume, and which are closed.
 */
import assert from "node:assert";
import { test } from "node:test";
import { RequestMemoryBudget } from "./request-budget.ts";

class Connection {
  pausedTimes = 0;
  resumedTimes = 0;
  refusedTimes = 0;
  readonly #budget: RequestMemoryBudget;

  constructor(budget: RequestMemoryBudget) {
    this.#budget = budget;
  }

  pauseOrResume(): void {
    if (this.#budget.full) this.pausedTimes++;
    else this.resumedTimes++;
  }

  refuse(): void {
    this.refusedTimes++;
  }
}

test("producers are paused at queued.max.request.bytes, and resumed 25% below that limit", () => {
  const budget = new RequestMemoryBudget({ requestsMax: 100, bytesMax: 1000 });
  const [producer, gone] = [new Connection(budget), new Connection(budget)];
  budget.joinProducers(producer);
  budget.joinProducers(gone);
  budget.forget(gone);
  budget.enterQueue();
  for (let count = 0; count < 10; count++) budget.add(100);
  budget.add(100);
  assert.deepStrictEqual([producer.pausedTimes, gone.pausedTimes], [1, 0]);
  budget.waitForRoom(producer);
  // Requests in progress still hold their bytes.
  budget.leaveQueue();
  assert.ok(budget.full);
  for (let count = 0; count < 3; count++) budget.release(100);
  assert.strictEqual(producer.resumedTimes, 0);
  budget.release(100);
  assert.deepStrictEqual([producer.resumedTimes, budget.full, budget.bytesHeld], [1, false, 700]);
});

test("producers are paused at queued.max.requests, and resumed 25% below that limit", () => {
  const budget = new RequestMemoryBudget({ requestsMax: 8, bytesMax: 1000 });
  const producer = new Connection(budget);
  budget.joinProducers(producer);
  for (let count = 0; count < 7; count++) budget.enterQueue();
  // Requests in progress do not wait.
  budget.add(1);
  assert.deepStrictEqual([producer.pausedTimes, budget.full], [0, false]);
  budget.enterQueue();
  budget.enterQueue();
  assert.deepStrictEqual([producer.pausedTimes, budget.full], [1, true]);
  budget.waitForRoom(producer);
  for (let count = 0; count < 2; count++) budget.leaveQueue();
  assert.deepStrictEqual([producer.resumedTimes, budget.full], [0, true]);
  budget.leaveQueue();
  assert.deepStrictEqual([producer.resumedTimes, budget.full], [1, false]);
});

test("with queued.max.requests=1, one queued request pauses producers and its completion resumes them", () => {
  const budget = new RequestMemoryBudget({ requestsMax: 1, bytesMax: 1000 });
  const connection = new Connection(budget);
  budget.enterQueue();
  assert.ok(budget.full);
  budget.waitForRoom(connection);
  budget.leaveQueue();
  assert.deepStrictEqual([connection.resumedTimes, budget.full], [1, false]);
});

test("when blocked requests exceed their memory limit, the broker closes the connections that hold the most bytes", () => {
  const budget = new RequestMemoryBudget({ requestsMax: 1, bytesMax: 10_000 });
  const connections = [
    new Connection(budget),
    new Connection(budget),
    new Connection(budget),
    new Connection(budget),
  ] as const;
  const [first, second, third, gone] = connections;
  const refused = () => connections.map(({ refusedTimes }) => refusedTimes);
  budget.setHeldUp(gone, 1, 9000);
  budget.forget(gone);
  budget.setHeldUp(second, 1, 3000);
  budget.setHeldUp(first, 1, 3000);
  // Replaces the previous value.
  budget.setHeldUp(first, 1, 5100);
  assert.deepStrictEqual(refused(), [0, 0, 0, 0]);
  // Requests without a byte take memory as well.
  budget.setHeldUp(third, 10, 0);
  assert.deepStrictEqual(refused(), [1, 0, 0, 0]);
  budget.clearHeldUp(second);
  budget.setHeldUp(third, 1, 20_000);
  assert.deepStrictEqual(refused(), [1, 0, 0, 0]);
  assert.deepStrictEqual([budget.full, budget.bytesHeld], [false, 0]);
});

test("a small budget closes no connection whose held-up requests fit into their own bound", () => {
  const budget = new RequestMemoryBudget({ requestsMax: 100, bytesMax: 1000, heldUpBytesMax: 10_000 });
  const [large, other] = [new Connection(budget), new Connection(budget)];
  budget.setHeldUp(large, 1, 8000);
  budget.setHeldUp(other, 1, 100);
  assert.strictEqual(large.refusedTimes, 0);
  budget.setHeldUp(other, 1, 2000);
  assert.strictEqual(large.refusedTimes, 1);
});

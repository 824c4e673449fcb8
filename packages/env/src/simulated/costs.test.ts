/** The simulation counts what each host does, and `assertGrowth` rejects a cost that grows too fast. */
import assert from "node:assert";
import { test } from "node:test";
import { completed } from "../file-system.ts";
import { assertGrowth, type Costs, createSimulation, SimulatedBucket, serveSimulatedHttp } from "./index.ts";

const limits = { eventsMax: 100_000 };

type Order = "sequential" | "concurrent";

async function repeat(times: number, order: Order, request: () => Promise<unknown>): Promise<void> {
  if (order === "concurrent") await Promise.all(Array.from({ length: times }, request));
  else for (let done = 0; done < times; done++) await request();
}

async function httpCosts(requests: number, order: Order): Promise<Costs> {
  const simulation = createSimulation({ seed: 1 });
  const response = { status: 200, headers: {}, body: Buffer.alloc(0) };
  await serveSimulatedHttp(simulation.world("server").network, 80, async () => response);
  const { http } = simulation.world("client");
  const request = () =>
    http.request({ method: "GET", url: new URL("http://server/"), timeoutMs: 1000, responseBytesMax: 1 });
  await simulation.settle(request(), limits);
  simulation.startCounting();
  await simulation.settle(repeat(requests, order, request), limits);
  assert.equal(simulation.costs("server").roundTrips, 0);
  assert.equal(simulation.costs().networkBytes, 2 * simulation.costs("client").networkBytes);
  return simulation.costs("client");
}

test("concurrent requests count as one round trip after the connection setup", async () => {
  const { large } = await assertGrowth(5, (size) => httpCosts(size, "concurrent"), {
    roundTrips: "constant",
    networkBytes: "linear",
  });
  assert.deepEqual([large.roundTrips, large.connectionsOpened], [2, 50]);
});

test("sequential requests fail the assertion of constant round trips", async () => {
  await assert.rejects(
    assertGrowth(5, (size) => httpCosts(size, "sequential"), { roundTrips: "constant" }),
    /roundTrips is not constant: 10 at size 5, 100 at 50/,
  );
});

test("a quadratic count and a count of zero fail the assertion of a linear cost", async () => {
  await assert.rejects(
    assertGrowth(3, async (size) => ({ pairs: size * size, none: 0 }), { pairs: "linear", none: "linear" }),
    /pairs is not linear: 9 at size 3, 900 at 30\nnone is not linear/,
  );
});

test("bucket requests count as round trips and network bytes", async () => {
  const simulation = createSimulation({ seed: 1 });
  const bucket = new SimulatedBucket();
  bucket.objects.set("key", Buffer.alloc(100));
  const store = bucket.from(simulation.world("client").clock);
  await simulation.settle(
    repeat(3, "sequential", () => repeat(4, "concurrent", () => store.get("key"))),
    limits,
  );
  assert.partialDeepStrictEqual(simulation.costs("client"), { roundTrips: 3, bucketRequests: 12, networkBytes: 1200 });
});

test("file calls count their bytes and their largest buffer, also across a restart", async () => {
  const simulation = createSimulation({ seed: 1 });
  const file = simulation.world("node").files.openNow("/file", "write");
  file.writeNow([Buffer.alloc(30), Buffer.alloc(20)], 0);
  await simulation.settle(
    completed((done) => file.sync(done)),
    limits,
  );
  file.readNow(Buffer.alloc(70), 40);
  simulation.kill("node");
  simulation.restart("node").files.readWholeNow("/file");
  assert.partialDeepStrictEqual(simulation.costs("node"), {
    fileCalls: 5,
    fileSyncs: 1,
    fileBytesWritten: 50,
    fileBytesRead: 60,
    largestBufferBytes: 70,
  });
});

/**
 * An application with Samsa's streams whose instances are repeatedly killed and paused, also during commits, while
 * lines arrive and the broker restarts. Kafka's own consumer reads the counts: with exactly-once each line counts once,
 * with at-least-once none is lost.
 *
 * Five kills for each guarantee by default; `npm run soak -- long-streams-kills` kills fifty times.
 */
import { after, before, test } from "node:test";
import { brokerUnderTest } from "../targets.ts";
import { CountingRun } from "./counting-run.ts";
import type { KillPoint } from "./killed-instances.ts";
import { WatchedCluster } from "./watched-cluster.ts";

const kills = Number(process.env.SAMSA_STREAMS_KILLS ?? 5);
const killsBetweenRestarts = 10;

/**
 * The number of moments is not a multiple of the number of instances, so that each instance is killed at each moment.
 */
const moments: Readonly<Record<"exactly-once" | "at-least-once", readonly KillPoint[]>> = {
  "exactly-once": [
    { api: "END_TXN", arrives: true },
    { api: "PRODUCE", arrives: true },
    { api: "TXN_OFFSET_COMMIT", arrives: true },
    { api: "END_TXN", arrives: false },
    { api: "STREAMS_GROUP_HEARTBEAT", arrives: true },
  ],
  "at-least-once": [
    { api: "OFFSET_COMMIT", arrives: false },
    { api: "PRODUCE", arrives: true },
    { api: "OFFSET_COMMIT", arrives: true },
    { api: "STREAMS_GROUP_HEARTBEAT", arrives: true },
  ],
};

let cluster: WatchedCluster;

before(async () => {
  cluster = await WatchedCluster.start();
});

after(() => cluster?.close());

for (const guarantee of ["exactly-once", "at-least-once"] as const) {
  test(`a streams application keeps the guarantee ${guarantee} despite ${kills} kills (${brokerUnderTest})`, async (context) => {
    const run = await CountingRun.start(cluster, guarantee);
    try {
      for (let kill = 0; kill < kills; kill++) {
        const moment = moments[guarantee][kill % moments[guarantee].length] as KillPoint;
        await run.instances.kill(kill, moment);
        context.diagnostic(`killed at ${moment.api}`);
        if (kill % killsBetweenRestarts === 2) await cluster.restart();
      }
      // With at-least-once, the output of a paused instance may be written again, as in Kafka Streams.
      if (guarantee === "exactly-once") await run.holdUp(kills);
      context.diagnostic(await run.finish());
    } finally {
      await run.close();
    }
  });
}

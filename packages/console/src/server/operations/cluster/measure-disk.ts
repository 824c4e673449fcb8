/** Runs the experiment of chapter 2 on the node's own machine. Concurrent requests share one result. */
import { KafkaError } from "@samsa/client";
import { hasClusterPermission } from "@samsa/client/internals";
import { Type } from "typebox";
import { type DiskBenchmarkResult, runDiskBenchmark } from "../../disk-times.ts";
import { defineApiOperation } from "../../operation.ts";

let underWay: Promise<DiskBenchmarkResult> | undefined;

export const measureDisk = defineApiOperation({
  access: "write",
  input: Type.Object({}),
  needs: () => ({ cluster: ["Alter"] }),
  async handle({ inside, clock, kafka }): Promise<DiskBenchmarkResult> {
    if (inside === undefined)
      throw new Error(
        "A standalone console cannot measure a node's disk. Open the console that the node itself serves.",
      );
    // The measurement loads the node's disk.
    if (!(await hasClusterPermission(kafka, "ALTER")))
      throw new KafkaError("CLUSTER_AUTHORIZATION_FAILED", "Measuring the disk requires ALTER on the cluster.");
    underWay ??= runDiskBenchmark(clock).finally(() => {
      underWay = undefined;
    });
    return underWay;
  },
});

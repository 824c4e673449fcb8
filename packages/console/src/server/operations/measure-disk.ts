/** Runs the experiment of chapter 2 on the node's own machine. Concurrent requests share one result. */
import { KafkaError } from "@samsa/client";
import { Type } from "typebox";
import { mayAlterCluster } from "../access/may-alter-cluster.ts";
import { type DiskBenchmarkResult, runDiskBenchmark } from "../disk-times.ts";
import { defineApiOperation } from "../operation.ts";

let underWay: Promise<DiskBenchmarkResult> | undefined;

export const measureDisk = defineApiOperation({
  access: "write",
  input: Type.Object({}),
  needs: () => ({ cluster: ["Alter"] }),
  async handle({ inside, clock, kafka }): Promise<DiskBenchmarkResult> {
    if (inside === undefined)
      throw new Error("Only a page that a Samsa node serves itself can measure the disk there.");
    // The measurement loads the node's disk.
    if (!(await mayAlterCluster(kafka)))
      throw new KafkaError("CLUSTER_AUTHORIZATION_FAILED", "Measuring the disk requires ALTER on the cluster.");
    underWay ??= runDiskBenchmark(clock).finally(() => {
      underWay = undefined;
    });
    return underWay;
  },
});

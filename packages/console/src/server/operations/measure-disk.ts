/** Runs the experiment of chapter 2 on the node's own machine. Concurrent requests share one result. */
import { KafkaError } from "@samsa/client";
import { Type } from "typebox";
import { mayAlterCluster } from "../access/may-alter-cluster.ts";
import { type DiskTimes, measureDiskTimes } from "../disk-times.ts";
import { operation } from "../operation.ts";

let underWay: Promise<DiskTimes> | undefined;

export const measureDisk = operation({
  access: "write",
  input: Type.Object({}),
  needs: () => ({ cluster: ["Alter"] }),
  async handle({ inside, clock, kafka }): Promise<DiskTimes> {
    if (inside === undefined)
      throw new Error("Only a page that a Samsa node serves itself can measure the disk there.");
    // The measurement loads the node's disk.
    if (!(await mayAlterCluster(kafka)))
      throw new KafkaError("CLUSTER_AUTHORIZATION_FAILED", "Measuring the disk requires ALTER on the cluster.");
    underWay ??= measureDiskTimes(clock).finally(() => {
      underWay = undefined;
    });
    return underWay;
  },
});

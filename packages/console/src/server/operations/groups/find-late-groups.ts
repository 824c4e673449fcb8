/** The groups that are behind, or that nobody reads for any more. */
import type { Admin } from "@samsa/client";
import { Type } from "typebox";
import { LaggingGroupMonitor, type LaggingGroups } from "../../groups/lagging-group-monitor.ts";
import { defineApiOperation } from "../../operation.ts";

const watches = new WeakMap<Admin, LaggingGroupMonitor>();

export const findLateGroups = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  async handle(context): Promise<LaggingGroups> {
    const { admin } = context;
    const watch = watches.getOrInsertComputed(admin, () => new LaggingGroupMonitor(context));
    return watch.look();
  },
});

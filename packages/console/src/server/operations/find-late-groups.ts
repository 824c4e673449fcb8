/** The groups that are behind, or that nobody reads for any more. */
import type { Admin } from "@samsa/client";
import { Type } from "typebox";
import { GroupWatch, type LateGroups } from "../groups/group-watch.ts";
import { operation } from "../operation.ts";

const watches = new WeakMap<Admin, GroupWatch>();

export const findLateGroups = operation({
  access: "read",
  input: Type.Object({}),
  async handle({ admin, clock }): Promise<LateGroups> {
    const watch = watches.get(admin) ?? new GroupWatch(admin, clock);
    watches.set(admin, watch);
    return watch.look();
  },
});

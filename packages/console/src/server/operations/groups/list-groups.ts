/** All groups of the cluster by name. Their lag takes longer, and comes from `measureGroups` for a few at a time. */
import { Type } from "typebox";
import { errorMessageOf } from "../../failure.ts";
import { defineApiOperation } from "../../operation.ts";

export const listGroups = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  async handle({ admin }) {
    /** Why the list may be incomplete, such as a broker that is down. */
    const missing: string[] = [];
    const groups = await admin.groups.list({ onMissing: (error) => void missing.push(errorMessageOf(error)) });
    return { groups: groups.map(({ groupId: name, type, state }) => ({ name, type, state })), missing };
  },
});

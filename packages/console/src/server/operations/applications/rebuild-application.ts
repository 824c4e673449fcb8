/** Previews and applies the rebuild of a stopped streams application. */
import { rebuild } from "@samsa/streams/admin";
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";

const input = Type.Object({
  group: Type.String(),
  fromMs: Type.Optional(Type.Integer()),
  acceptLostRecords: Type.Optional(Type.Boolean()),
});

export const planRebuild = defineApiOperation({
  access: "read",
  input,
  needs: ({ group }) => ({ group: ["Describe", group] }),
  handle: ({ kafka }, { group, fromMs, acceptLostRecords }) =>
    rebuild({ kafka, applicationId: group, fromMs, acceptLostRecords, dryRun: true }),
});

export const rebuildApplication = defineApiOperation({
  access: "write",
  input,
  needs: ({ group }) => ({ group: ["Read", group] }),
  handle: ({ kafka }, { group, fromMs, acceptLostRecords }) =>
    rebuild({ kafka, applicationId: group, fromMs, acceptLostRecords }),
});

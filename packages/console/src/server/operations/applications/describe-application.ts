/** A streams application with its inputs, steps, stores and outputs. */
import { Deadline } from "@samsa/client/internals";
import { fetchApplicationStatus } from "@samsa/streams/admin";
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";

const timeoutMs = 10_000;

export const describeApplication = defineApiOperation({
  access: "read",
  input: Type.Object({ group: Type.String() }),
  needs: ({ group }) => ({ group: ["Describe", group] }),
  handle: ({ kafka, clock }, { group }) => fetchApplicationStatus(kafka, group, new Deadline(clock, timeoutMs)),
});

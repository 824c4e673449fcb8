/** The columns for visible subjects: the latest version, the compatibility level and the topic. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { topicsOfSubjects } from "../../platform/subject-topics.ts";
import { requireRegistry } from "../../schema-registry.ts";

/** No screen shows more rows. */
const subjectsMax = 200;

export const summarizeSubjects = defineApiOperation({
  access: "read",
  input: Type.Object({ subjects: Type.Array(Type.String(), { maxItems: subjectsMax }) }),
  async handle(context, { subjects }) {
    const registry = requireRegistry(context);
    const topics = await topicsOfSubjects(context.kafka, subjects);
    const summaries = await Promise.allSettled(
      subjects.map(async (name) => {
        const { version, schemaType } = await registry.read(name, "latest");
        const compatibility = await registry.compatibility(name);
        return { name, version, schemaType, compatibility, topic: topics.get(name) ?? null };
      }),
    );
    // A subject may have been deleted since it was listed.
    return summaries.flatMap((summary) => (summary.status === "fulfilled" ? [summary.value] : []));
  },
});

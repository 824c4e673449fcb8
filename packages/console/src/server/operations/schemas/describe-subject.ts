/** A subject: its versions, its compatibility level, and the topic that uses it. */
import { Type } from "typebox";
import { defineApiOperation } from "../../operation.ts";
import { topicsOfSubjects } from "../../platform/subject-topics.ts";
import { requiredSubjectPermissions, requireRegistry } from "../../schema-registry.ts";

export const describeSubject = defineApiOperation({
  access: "read",
  input: Type.Object({ subject: Type.String({ minLength: 1 }) }),
  needs: ({ subject }) => requiredSubjectPermissions("Describe", subject),
  async handle(context, { subject }) {
    const registry = requireRegistry(context);
    const [versions, compatibility, topics] = await Promise.all([
      registry.versions(subject),
      registry.compatibility(subject),
      topicsOfSubjects(context.kafka, [subject]),
    ]);
    return { versions, compatibility, topic: topics.get(subject) ?? null };
  },
});

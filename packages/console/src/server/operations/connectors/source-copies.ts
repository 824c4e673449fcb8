/** The tables of a database source with their copies, and verifications of these. */
import type { VerificationReport } from "@samsa/health/verification";
import { Type } from "typebox";
import { requireConnectWorker } from "../../connect-worker.ts";
import { defineApiOperation } from "../../operation.ts";
import { hiddenTopics, permittedTopics } from "../../platform/topic-permissions.ts";

const connector = Type.String({ minLength: 1 });

export const listCopies = defineApiOperation({
  access: "read",
  input: Type.Object({ connector }),
  needs: () => ({ cluster: ["Describe"] }),
  async handle(context, { connector }) {
    const tables = await requireConnectWorker(context).copies(connector);
    const hidden = await hiddenTopics(
      context.admin,
      tables.map(({ topic }) => topic),
    );
    return tables.filter(({ topic }) => !hidden.has(topic));
  },
});

/** Without `id`, it starts a verification. That counts as a write, because it ends a running one and its repair. */
export const verifyCopies = defineApiOperation({
  access: "write",
  input: Type.Object({ connector, id: Type.Optional(Type.String({ pattern: "^[0-9a-f]+$" })) }),
  needs: () => ({ cluster: ["Alter"] }),
  async handle(context, { connector, id }): Promise<VerificationReport> {
    const report = await requireConnectWorker(context).verify(connector, id);
    const topics = report.results.map(({ topic }) => topic);
    const hidden = await hiddenTopics(context.admin, topics);
    const readable = await permittedTopics(context.admin, topics, "READ");
    const results = report.results.flatMap((result) => {
      // The details have the keys of rows.
      const { table, topic, copy, state, schema_differences = [] } = result;
      return hidden.has(topic) ? [] : readable.has(topic) ? result : { table, topic, copy, state, schema_differences };
    });
    return { ...report, results };
  },
});

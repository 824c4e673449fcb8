/** The tables of a database source with their copies, and verifications of these. */

import { permittedTopics } from "@samsa/client/internals";
import type { CopyResult, VerificationReport } from "@samsa/health/verification";
import { Type } from "typebox";
import { requireConnectWorker } from "../../connect-worker.ts";
import { defineApiOperation } from "../../operation.ts";

const connector = Type.String({ minLength: 1 });

export const listCopies = defineApiOperation({
  access: "read",
  input: Type.Object({ connector }),
  needs: () => ({ cluster: ["Describe"] }),
  async handle(context, { connector }) {
    const tables = await requireConnectWorker(context).copies(connector);
    const topics = tables.map(({ topic }) => topic);
    const visible = await permittedTopics(context.kafka, topics, "DESCRIBE", { includeMissing: true });
    return tables.filter(({ topic }) => visible.has(topic));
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
    // The results have the keys of rows, and the worker can have one login for all users.
    const readable = await permittedTopics(context.kafka, topics, "READ", { includeMissing: true });
    const results = report.results.map(
      (result): CopyResult =>
        readable.has(result.topic) ? result : { table: "", topic: "", copy: "", state: result.state },
    );
    return { ...report, results };
  },
});

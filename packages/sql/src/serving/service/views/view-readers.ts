/** Names the sinks and groups that read the views which a DROP removes. */

import { Deadline } from "@samsa/client/internals";
import { messageOf } from "@samsa/env";
import { spelledLike } from "../../../common/parser/names.ts";
import { applyStatement } from "../../../engine/catalogue/apply-statement.ts";
import type { DropSource } from "../../../language/statements/change-source.ts";
import type { IntrospectionContext } from "../introspection/introspection-context.ts";

const timeoutMs = 5000;
const sinkPrefix = "connect-";

/** Must be called before the DROP, which deletes their offsets. It finds what the user may describe, and never rejects. */
export async function findDroppedViewReaders(
  drop: DropSource,
  { kafka, state, session, world }: IntrospectionContext,
): Promise<string[]> {
  const warnings: string[] = [];
  try {
    const { sources } = applyStatement(drop, state.catalogue, state.applyOptions(session.properties)).catalogue;
    const views = [...state.catalogue.sources.values()].filter(
      ({ name, view }) => view !== undefined && !sources.has(name),
    );
    if (views.length === 0) return [];
    const { groups } = kafka.admin();
    const deadline = new Deadline(world.clock, timeoutMs);
    const all = await groups.list({ ...deadline.remaining, onMissing() {} });
    const ids = all.map(({ groupId }) => groupId).filter((id) => !id.startsWith("_samsa-sql-"));
    for (const { groupId, offsets = [] } of await groups.offsetsOf(ids, deadline.remaining))
      for (const { name, topic } of views)
        if (offsets.some((each) => each.topic === topic))
          warnings.push(warningOf(groupId, spelledLike(drop.name, name)));
  } catch (error) {
    warnings.push(`The view may have further readers: ${messageOf(error)}`);
  }
  return warnings.sort();
}

function warningOf(groupId: string, view: string): string {
  return groupId.startsWith(sinkPrefix)
    ? `The sink ${groupId.slice(sinkPrefix.length)} reads ${view}, and its target keeps the old rows. Empty it before you create the view again. CREATE OR REPLACE MATERIALIZED VIEW needs no such step.`
    : `The group ${groupId} reads ${view}, and gets no deletions for its rows.`;
}

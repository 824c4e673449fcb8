/** `samsa wait`: waits until a SELECT of a table or a view has all earlier commits, and uses its newest copy and ordered indexes. */

import { KafkaError } from "@samsa/client";
import type { SourceFault } from "@samsa/client/internals";
import type { Catalogue } from "../../engine/catalogue/catalogue.ts";
import type { StoredTables } from "../../engine/running/stored-tables.ts";
import type { DataSource } from "../../language/sources/source.ts";
import type { QueryForwarder } from "../reads/pull/forward-query.ts";
import { awaitFresh, type FreshContext } from "../reads/views/fresh-reads.ts";
import { awaitIndex } from "./statements/await-index.ts";

export interface SourceWaitContext extends FreshContext {
  readonly tables: StoredTables;
  readonly forwardQuery: QueryForwarder | undefined;
}

/** A plain view stands for what it reads. */
export function findAwaitedSources(name: string, catalogue: Catalogue): DataSource[] {
  const source = catalogue.sources.get(name);
  if (source !== undefined) return [source];
  const reads = [...(catalogue.plainViews?.get(name)?.reads.keys() ?? [])];
  return [...new Set(reads.flatMap((each) => findAwaitedSources(each, catalogue)))];
}

/** Returns why the sources may still lack commits. */
export async function awaitSources(sources: readonly DataSource[], context: SourceWaitContext): Promise<SourceFault[]> {
  const { epochs, tables, deadline, forwardQuery } = context;
  const timedOut = (reason: string): Error => deadline.endError("The wait", new KafkaError("TIMED_OUT", reason));
  for (const { name, stored } of sources) {
    const reason = stored && (await tables.awaitCopy(name, deadline));
    if (reason !== undefined) throw deadline.hasEnded ? timedOut(reason) : new Error(reason);
  }
  const faults = await awaitFresh(sources, context);
  for (const source of sources) {
    const queries = () => [epochs.viewOf(source)?.running ?? []].flat();
    // An import adds search indexes by itself. They can take long.
    for (const { id, search } of epochs.viewOf(source)?.indexes ?? [])
      if (search === undefined && !(await awaitIndex(id, queries, deadline, forwardQuery)))
        throw timedOut(`An index of ${source.name} is still being built.`);
  }
  return faults;
}

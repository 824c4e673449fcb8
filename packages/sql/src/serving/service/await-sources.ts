/**
 * `samsa wait`: waits until a table, a view or a sink connector is *fresh*, which means that it has everything that was
 * committed before the call. For a table or view, it also waits until a SELECT uses the newest copy and indexes.
 */

import { KafkaError } from "@samsa/client";
import { Deadline, type SourceFault, waitForSink } from "@samsa/client/internals";
import type { Catalogue } from "../../engine/catalogue/catalogue.ts";
import { requirePermissions } from "../../engine/users/require-permissions.ts";
import type { DataSource } from "../../language/sources/source.ts";
import { awaitFresh, type FreshContext } from "../reads/views/fresh-reads.ts";
import type { SqlServiceDependencies } from "./dependencies.ts";
import type { WaitLimits } from "./engine.ts";
import { findViewDoubts } from "./problems/query-problems.ts";
import { awaitIndex } from "./statements/await-index.ts";
import { stateVisibleToUser } from "./visible-state.ts";

/** Returns the reasons why the result may still differ from its sources. Rejects at the timeout. */
export async function awaitViewOrSink(
  name: string,
  { timeoutMs, signal }: WaitLimits,
  parts: SqlServiceDependencies,
): Promise<string[]> {
  const { kafka, world, user } = parts;
  const deadline = new Deadline(world.clock, timeoutMs, signal);
  const visible = await stateVisibleToUser(parts.state, user);
  const fresh = { epochs: parts.state.epochs, queries: visible.queries, deadline };
  const warnings = new Set<string>();
  const awaitTopics = async (topics: readonly string[]): Promise<void> => {
    const sources = topics.map((topic) => ({ topic }));
    for (const { reason } of await awaitFresh(sources, { ...fresh, isOfSink: true })) warnings.add(reason);
  };
  const named = [name, name.toUpperCase()].map((each) => findAwaitedSources(each, visible.catalogue));
  const sources = named.find(({ length }) => length > 0);
  if (sources !== undefined) {
    if (user !== undefined) await requirePermissions(user, { reads: sources.map(({ topic }) => topic) });
    for (const { reason } of await awaitSources(sources, fresh, parts)) warnings.add(reason);
    for (const doubt of findViewDoubts(sources, visible))
      if (![...warnings].some((each) => doubt.includes(each))) warnings.add(doubt);
    // A sink often has the name of its view.
    const groups = await kafka.admin().groups.list({ ...deadline.remaining, onMissing() {} });
    if (!groups.some((group) => group.groupId === `connect-${name}` && group.state !== "Empty")) return [...warnings];
  }
  const ofSink = await waitForSink(kafka, name, deadline, awaitTopics);
  return [...warnings, ...ofSink];
}

/** A plain view stands for what it reads. */
function findAwaitedSources(name: string, catalogue: Catalogue): DataSource[] {
  const source = catalogue.sources.get(name);
  if (source !== undefined) return [source];
  const reads = [...(catalogue.plainViews?.get(name)?.reads.keys() ?? [])];
  return [...new Set(reads.flatMap((each) => findAwaitedSources(each, catalogue)))];
}

/** Returns why the sources may still lack commits. */
async function awaitSources(
  sources: readonly DataSource[],
  context: FreshContext,
  { state, forwardQuery }: SqlServiceDependencies,
): Promise<SourceFault[]> {
  const { epochs, deadline } = context;
  const timedOut = (reason: string): Error => deadline.endError("The wait", new KafkaError("TIMED_OUT", reason));
  for (const { name, stored } of sources) {
    const reason = stored && (await state.tables.awaitCopy(name, deadline));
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

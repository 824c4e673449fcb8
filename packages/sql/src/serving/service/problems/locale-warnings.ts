/**
 * An imported table can lack the time zone and collation of its database. Its views then compute in UTC, and sort texts
 * by code points. CREATE asks the table's connector for these settings, and warns if the view's query would give other
 * rows in the database.
 */

import { Deadline } from "@samsa/client/internals";
import { januaryMs, julyMs } from "../../../common/values/time-patterns/time-zones.ts";
import { createPlanContext } from "../../../engine/catalogue/apply-statement.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import { sourcesReadByPlan } from "../../../engine/catalogue/new-query.ts";
import type { PersistentQuery } from "../../../engine/catalogue/persistent-query.ts";
import { storedDefinitionOf } from "../../../engine/catalogue/view-definition.ts";
import { findZone, hourMs } from "../../../language/postgresql/expressions/times.ts";
import { dialectOf } from "../../../language/settings/statement-version.ts";
import { storedTimeZoneOf } from "../../../language/settings/time-zone.ts";
import type { IntrospectionContext } from "../introspection/introspection-context.ts";
import { ConnectApi, type DatabaseLocale } from "../statements/connect-api.ts";
import { findLocaleUses, type LocaleUses } from "./locale-uses.ts";

/** The view exists already, so a database that does not respond only costs the warning. */
const waitMsMax = 5000;
const shownUsesMax = 3;

/** `catalogue` is the one that the view was planned with. */
export async function findLocaleWarnings(
  query: PersistentQuery,
  catalogue: Catalogue,
  { functions, sendToConnect, world }: Pick<IntrospectionContext, "functions" | "sendToConnect" | "world">,
): Promise<string[]> {
  if (!dialectOf(query).hasCollations || !("relation" in query.plan) || sendToConnect === undefined) return [];
  const topics = topicsByConnector(query, catalogue);
  if (topics.size === 0) return [];
  const create = storedDefinitionOf(query);
  if (create.type !== "create view") return [];
  const uses = findLocaleUses(create, query.plan.plainViews, createPlanContext(catalogue, functions, query.version));
  if (uses.zone.length + uses.order.length === 0) return [];
  const api = new ConnectApi(create, sendToConnect);
  const warnings: string[] = [];
  const comparing = [...topics].map(async ([connector, topic]) => {
    const response = await api.tables(connector, topic).catch(() => undefined);
    const locale = response && "locale" in response ? response.locale : undefined;
    if (locale) warnings.push(...describeDifferences(uses, locale, connector, storedTimeZoneOf(query.properties)));
  });
  await new Deadline(world.clock, waitMsMax).wait(Promise.all(comparing));
  return warnings;
}

/** One topic of each connector that the query reads, also through other views. */
function topicsByConnector(query: PersistentQuery, { queries }: Catalogue): Map<string, string> {
  const topics = new Map<string, string>();
  const readers = new Set([query]);
  for (const reader of readers)
    for (const { name, topic, declaration, database } of sourcesReadByPlan(reader.plan)) {
      if (declaration?.connector !== undefined && database === undefined) topics.set(declaration.connector, topic);
      for (const writer of queries.values()) if (writer.into === name) readers.add(writer);
    }
  return topics;
}

function describeDifferences(
  uses: LocaleUses,
  { time_zone: zone, collation }: DatabaseLocale,
  connector: string,
  castZone = "UTC",
): string[] {
  const warnings = uses.zone
    .flatMap(({ written, rewrite, isHourly, isCast }) => {
      const own = isCast ? castZone : "UTC";
      return offsetDifferences(zone, own).some((ms) => (isHourly ? ms % hourMs : ms) !== 0)
        ? `The view computes ${written} in ${own}, but the database of ${connector} has the time zone ${zone}. For its result, write ${rewrite(zone)}.`
        : [];
    })
    .slice(0, shownUsesMax);
  if (collation !== null && uses.order.length > 0)
    warnings.push(
      `The view orders texts by code points in ${uses.order.slice(0, shownUsesMax).join(" and ")}, so Zoe comes before ann. The database of ${connector} has the collation ${collation}. For its order, import the tables again and REFRESH the view, or write COLLATE "${collation}". If code points are right, add COLLATE "C" here.`,
    );
  return warnings;
}

/** Empty if only the database knows its zone, as for `localtime`. */
function offsetDifferences(zone: string, ownZone: string): number[] {
  try {
    return [januaryMs, julyMs].map((ms) => findZone(zone)(ms) - findZone(ownZone)(ms));
  } catch {
    return [];
  }
}

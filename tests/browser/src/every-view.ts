/** Each page of the console's router and each dialog, on a node with all servers. The sources show if one is missing. */
import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";

export interface View {
  readonly path: string;
  /** A text that the page shows once it has its data. */
  readonly shows: RegExp;
  /** The file of a dialog, the button that opens it, and a text that it shows once it has its data. */
  readonly dialog?: readonly [file: string, button: string | RegExp, shows: RegExp];
  /** A form whose data is only its starting point, so nothing in it becomes outdated. */
  readonly isForm?: true;
}

type DialogOfPage = NonNullable<View["dialog"]>;

const withDialogs = (path: string, shows: RegExp, ...dialogs: readonly DialogOfPage[]): View[] =>
  dialogs.map((dialog) => ({ path, shows, dialog }));

export const everyView: readonly View[] = [
  { path: "/", shows: /Records written.*Brokers|Brokers.*Records written/ },
  { path: "/brokers/1", shows: /Serving/ },
  { path: "/cluster", shows: /is the active controller/ },
  { path: "/cluster/1", shows: /Serving/ },
  { path: "/connectors", shows: /shop\s*Running/ },
  { path: "/connectors/add?connector=postgresql", shows: /database\.hostname/ },
  { path: "/connectors/shop/settings", shows: /database\.hostname/, isForm: true },
  ...withDialogs("/connectors/shop", /Running.*public\.sales/, [
    "change-connector.tsx",
    "Delete shop",
    /replication slot.*no more data/,
  ]),
  { path: "/flow", shows: /billing/ },
  { path: "/queries/QUERY", shows: /Running/ },
  { path: "/views", shows: /cities\s*Running/ },
  { path: "/views/cities", shows: /Oslo/ },
  { path: "/live-queries", shows: /live quer/ },
  { path: "/schemas", shows: /prices-value/ },
  { path: "/schemas/add", shows: /Enter the subject/, isForm: true },
  ...withDialogs("/schemas/prices-value", /"long"/, ["subject-page.tsx", "Compatibility …", /Level/]),
  { path: "/schemas/prices-value/new", shows: /This is the latest version/, isForm: true },
  { path: "/sql", shows: /Run.*cities/ },
  { path: "/tables", shows: /sales/ },
  ...withDialogs("/tables/shop.public.sales", /Rebuild …/, ["tables-page.tsx", "Rebuild …", /Rebuild the table/]),
  ...withDialogs("/applications/parcels", /per-depot/, ["rebuild-dialog.tsx", "Rebuild", /orders from the start/]),
  { path: "/groups?sort=lag", shows: /billing/ },
  ...withDialogs("/groups/billing", /Partitions/, ["group-changes.tsx", "Delete offsets", /orders/]),
  { path: "/groups/billing/reset?to=latest", shows: /Reset 2 partitions/ },
  { path: "/queues", shows: /mails/ },
  ...withDialogs(
    "/queues/mails?dead-find=no+route",
    /first failed.*Page 1.*later/,
    ["queue-dialog.tsx", "Redrive …", /The queue has \d dead job/],
    ["add-job-dialog.tsx", "Add a job …", /samsa queues add/],
  ),
  ...withDialogs(
    "/users",
    /anna.*Allow Read/,
    ["user-dialogs.tsx", "Set the password of anna", /samsa users/],
    ["add-rules.tsx", "Add ACLs", /User/],
    ["rules.tsx", /^Remove the ACL/, /samsa acls/],
  ),
  ...withDialogs("/topics", /orders/, ["create-topic.tsx", "Create a topic", /Name/]),
  ...withDialogs(
    "/topics/orders/settings?find=retention.ms",
    /Add partitions.*Empty.*Delete.*retention\.ms/,
    ["topic-changes.tsx", "Delete", /This deletes \d records.*billing/],
    ["change-setting.tsx", "retention.ms", /Value/],
  ),
  ...withDialogs(
    "/topics/orders",
    /order 0/,
    ["produce-dialog.tsx", /^Write/, /samsa produce/],
    ["copy-dialog.tsx", /^Copy to/, /The newest/],
    ["make-table.tsx", "Make it a table …", /samsa/],
  ),
  ...withDialogs("/topics/orders?find=order+1", /1 found in 2 records/, ["export-dialog.tsx", /^Save/, /The newest/]),
  ...withDialogs("/topics/shop.public.sales", /Oslo/, ["table-dialog.tsx", /^Table:/, /sales/]),
];

/** These only appear after a fault or another change. */
const dialogsLeftOut = ["new-schema-page.tsx", "platform.tsx", "transactions.tsx", "undo-reset.tsx"];

const sources = join(import.meta.dirname, "../../../packages/console/src/browser/console");

/** Returns the routes and the files with dialogs that `everyView` lacks. */
export function findMissingViews(): string[] {
  const read = (file: string): string => readFileSync(join(sources, file), "utf8");
  const routes = Array.from(read("app.tsx").matchAll(/<Route\s+path="([^"]+)"/g), ([, pathname = ""]) => pathname);
  // Like the router, a path takes the first route that matches.
  const opened = everyView.map(({ path }) =>
    routes.find((pathname) => new URLPattern({ pathname }).test(path, "http://host")),
  );
  const dialogs = globSync("**/*.tsx", { cwd: sources })
    .filter((file) => /<(ConfirmChange)?Dialog\b/.test(read(file)))
    .map((file) => basename(file));
  const known = new Set([
    ...opened,
    ...everyView.map(({ dialog }) => dialog?.[0]),
    ...dialogsLeftOut,
    "change-dialog.tsx",
  ]);
  return [...routes, ...dialogs].filter((name) => !known.has(name));
}

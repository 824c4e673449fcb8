/** Names, links and descriptions of groups. */
import { formatCount, formatDuration } from "../../../look/format.ts";
import type { FeedState } from "../../api.ts";
import { nameToPathSegment } from "../../parts/name-path.ts";

export type GroupProgress = FeedState<"groupProgress">;
export type LagForecast = NonNullable<GroupProgress["outlook"]>;

export const groupPagePath = (name: string): string => `/groups/${nameToPathSegment(name)}`;

/** The `samsa` command for groups of this type. */
export const groupCommandName = ({ group }: { readonly group: GroupProgress["group"] | null }): string =>
  group?.type === "share" ? "share-groups" : "groups";

/** Kafka's group states, with the style and the text that show whether there is a problem. */
const looks: Readonly<Record<string, string>> = {
  Stable: "mark good",
  PreparingRebalance: "mark warn",
  CompletingRebalance: "mark warn",
  Assigning: "mark warn",
  Reconciling: "mark warn",
  NotReady: "mark bad",
};

export function GroupStateBadge({ state }: { readonly state: string }) {
  return <span className={looks[state] ?? "mark"}>{state === "" ? "Unknown" : state}</span>;
}

/** The estimated time until the lag is gone, as a sentence without its subject. */
export function formatLagForecast(outlook: LagForecast | null): string {
  if (outlook === null) return "";
  if (outlook.kind === "catches-up") return `catches up in ${formatDuration(outlook.inMs)}`;
  if (outlook.kind === "stands-still")
    return `has not advanced for ${formatDuration(Math.round(outlook.forMs / 1000) * 1000)}`;
  return {
    "caught-up": "caught up",
    "keeps-up": "keeps up",
    "falls-behind": "falls further behind",
    unread: "no active members",
  }[outlook.kind];
}

/** How the lag changes, such as `falls by 770 a minute`. */
export function formatLagTrend({ readPerSecond, writtenPerSecond }: NonNullable<GroupProgress["rates"]>): string {
  const perMinute = Math.round((writtenPerSecond - readPerSecond) * 60);
  if (perMinute === 0) return "stays the same";
  return `${perMinute < 0 ? "falls" : "rises"} by ${formatCount(Math.abs(perMinute))} a minute`;
}

export const applicationPagePath = (name: string): string => `/applications/${nameToPathSegment(name)}`;

/**
 * The GTIDs of a position. MariaDB has the last transaction of each replication domain, such as `0-1-1234`. MySQL has
 * intervals for each server and tag, such as `UUID:1-5:ops:1`. The empty text means that the position is only a file's.
 */
import { GtidSet } from "@vlasky/zongji";

/** The GTIDs of a MySQL server that uses them, before its first transaction. */
export const emptyGtidSet = ",";

const isOfMysql = (gtids: string): boolean => gtids.includes(":");
const domainOf = (gtid: string): string => gtid.slice(0, gtid.indexOf("-"));
const partsOf = (gtids: string): string[] => gtids.split(",").filter((each) => each !== "");
const setOf = (gtids: string): GtidSet => GtidSet.parse(partsOf(gtids).join());

/** The GTIDs behind one more transaction. `gtid` is empty for an anonymous transaction of MySQL. */
export function addGtidToSet(gtids: string, gtid: string): string {
  // A set is useless unless it has all earlier transactions.
  if (gtid === "" || (gtids === "" && isOfMysql(gtid))) return "";
  if (isOfMysql(gtid)) {
    const set = setOf(gtids);
    set.add(gtid);
    return set.toString();
  }
  const others = partsOf(gtids).filter((each) => domainOf(each) !== domainOf(gtid));
  return [...others, gtid].toSorted((a, b) => Number(domainOf(a)) - Number(domainOf(b))).join(",");
}

/** Equal GTIDs have the same result. */
export function normalizeGtidSet(gtids: string): string {
  return isOfMysql(gtids) ? setOf(gtids).toString() : partsOf(gtids).toSorted().join();
}

/** Whether `a` has a transaction that `b` lacks. */
export function hasGtidsMissingFrom(a: string, b: string): boolean {
  if (isOfMysql(a)) return b !== "" && normalizeGtidSet(`${a},${b}`) !== normalizeGtidSet(b);
  const split = (gtid: string): [string, bigint] => [gtid.replace(/-\d+$/, ""), BigInt(gtid.replace(/.*-/, ""))];
  const last = new Map(isOfMysql(b) ? [] : partsOf(b).map(split));
  return partsOf(a)
    .map(split)
    .some(([origin, sequence]) => sequence > (last.get(origin) ?? sequence));
}

/** The UUIDs of the MySQL servers that have written the transactions. */
export const serverUuidsOfGtidSet = (gtids: string): string[] =>
  partsOf(normalizeGtidSet(gtids)).map((each) => each.slice(0, each.indexOf(":")));

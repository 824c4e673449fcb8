/** An object has each name once. The other headers of a received record are kept here, so that it can be forwarded. */
import type { HeaderToWrite } from "@samsa/protocol/records";

/** Only in objects that lack a header of their list. Spreading copies a symbol, while entries and JSON omit it. */
const listKey = Symbol("headerList");

type HeadersByName = Readonly<Record<string, HeaderToWrite["value"]>> & {
  readonly [listKey]?: readonly HeaderToWrite[];
};

/** A repeated name has its last value. */
export function headersByName(
  list: readonly { readonly key: string; readonly value: Buffer | null }[],
): Record<string, Buffer | null> {
  let byName: Record<string, Buffer | null> = {};
  // `Object.fromEntries` takes longer than decompressing the record.
  for (const { key, value } of list) {
    // Assigning an inherited name, such as `__proto__`, might not create a property.
    if (key in Object.prototype && !Object.hasOwn(byName, key)) byName = { ...byName, [key]: value };
    else byName[key] = value;
  }
  if (list.length > 1 && Object.keys(byName).length < list.length) Object.assign(byName, { [listKey]: list });
  return byName;
}

/** A repeated name has all of its received values, unless the application has changed or deleted it. */
export function toHeaderList(byName: HeadersByName): HeaderToWrite[] {
  const given = Object.entries(byName).map(([key, value]) => ({ key, value }));
  const received = byName[listKey];
  if (received === undefined) return given;
  const last = new Map(received.map(({ key, value }) => [key, value]));
  const isUnchanged = ({ key }: HeaderToWrite): boolean =>
    Object.prototype.propertyIsEnumerable.call(byName, key) && last.has(key) && last.get(key) === byName[key];
  return [...received.filter(isUnchanged), ...given.filter((header) => !isUnchanged(header))];
}

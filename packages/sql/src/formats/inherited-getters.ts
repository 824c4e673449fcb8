/** Programs insert instances of classes, whose getters are not enumerable. */

/** Adds the inherited getters that are named like a column, unless a property has that name. Case is ignored. */
export function withInheritedGetters<Value extends object>(
  value: Value,
  columns: readonly { readonly name: string }[],
): Value {
  let result = value;
  for (let from = Object.getPrototypeOf(value); from && Object.getPrototypeOf(from); from = Object.getPrototypeOf(from))
    for (const [name, { get }] of Object.entries(Object.getOwnPropertyDescriptors(from))) {
      const matches = (other: string): boolean => other.toUpperCase() === name.toUpperCase();
      if (get !== undefined && columns.some((column) => matches(column.name)) && !Object.keys(result).some(matches))
        result = { ...result, [name]: get.call(value) };
    }
  return result;
}

/** Refuses misspelt options where the generated checks do not reach: in nested options, and in reads of stores. */
import { checkCall } from "@samsa/client/internals";

export function checkOptionNames(caller: string, options: object, names: readonly string[]): void {
  if (Object.keys(options).every((name) => names.includes(name))) return;
  const fields = Object.fromEntries(names.map((name) => [`${name}?`, "any" as const]));
  const parameters = [{ name: "options", shape: { fields }, isOptional: false }];
  checkCall({ caller, parameters, isPromise: false }, [options]);
}

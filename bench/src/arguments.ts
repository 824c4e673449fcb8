/** Parses the values of a benchmark's options. An invalid value throws. */

export function choose<Name extends string>(all: readonly Name[], list: string = all.join()): Name[] {
  const names = list.split(",");
  const unknown = names.find((name) => !all.some((each) => each === name));
  if (unknown !== undefined) throw new Error(`"${unknown}" is none of ${all.join(", ")}`);
  return all.filter((name) => names.includes(name));
}

export function parseCount(name: string, text: string, least: number): number {
  if (!/^\d+$/.test(text) || Number(text) < least) throw new Error(`--${name} needs a whole number from ${least} on`);
  return Number(text);
}

/** Prints the error of `parse` with the usage, and ends the process. */
export function parseOrExit<Options>(parse: () => Options, usage: string): Options {
  try {
    return parse();
  } catch (error) {
    console.error(`${(error as Error).message}\n${usage}`);
    process.exit(2);
  }
}

/** The names of the columns of a result. */

/** Programs get a row as an object, which would lose the second `count`. It becomes `count_2`. */
export function distinctNames(given: readonly string[]): string[] {
  const taken = new Set(given);
  return given.map((name, index) => {
    let own = name;
    if (given.indexOf(name) < index) for (let number = 2; taken.has(own); number++) own = `${name}_${number}`;
    taken.add(own);
    return own;
  });
}

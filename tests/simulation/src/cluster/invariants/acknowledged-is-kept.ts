/**
 * A record that all in-sync replicas have acknowledged is in the partition once, at the offset that the producer got.
 * The records of a producer are in order, and there are no others.
 */
import assert from "node:assert";

export interface Acknowledged {
  readonly value: string;
  /** `partition@offset` */
  readonly position: string;
}

/** `log`: `partition@offset` → value, read at the end of the run. */
export function acknowledgedIsKept(
  acknowledged: readonly Acknowledged[],
  log: ReadonlyMap<string, string>,
  sent: ReadonlySet<string>,
): void {
  for (const { value, position } of acknowledged)
    assert.equal(log.get(position), value, `acknowledged is kept: ${value} at ${position}`);
  const positions = new Map<string, string>();
  const last = new Map<string, number>();
  for (const [position, value] of log) {
    assert(sent.has(value), `acknowledged is kept: nobody sent ${value}, which is at ${position}`);
    const other = positions.get(value);
    assert(other === undefined, `acknowledged is kept: ${value} is there twice, at ${other} and ${position}`);
    positions.set(value, position);
    const [producer = "", number] = value.split("#");
    const order = `${producer} in ${position.split("@")[0]}`;
    assert(Number(number) > (last.get(order) ?? -1), `acknowledged is kept: ${value} is behind ${last.get(order)}`);
    last.set(order, Number(number));
  }
}

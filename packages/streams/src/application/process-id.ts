/**
 * The id of an instance, stored with its state. If it is the same after a restart, the group assigns the same tasks,
 * and the instance's last transaction ends at once instead of by timeout.
 *
 * Instances without state on disk get a new id each time, as in Kafka Streams. They could share a directory, and with a
 * shared id each would abort the transactions of the other.
 */
import type { World } from "@samsa/env";
import { randomUuid } from "@samsa/protocol";

const fileName = "process-id";

export async function loadProcessId(directory: string, { files, random }: World): Promise<string> {
  const path = `${directory}/${fileName}`;
  if ((await files.status(path)) !== undefined) {
    const kept = (await files.readWhole(path)).toString().trim();
    if (kept !== "") return kept;
  }
  const id = newProcessId(random);
  await files.makeDirectory(directory);
  await files.replace(path, Buffer.from(`${id}\n`));
  return id;
}

export function newProcessId(random: World["random"]): string {
  return randomUuid(random.bytes(16));
}

/** Loads a part of the client. In web pages that is an `import()`, which needs the network. */
import { KafkaError } from "./kafka-error.ts";

/** Rejects with a KafkaError. */
export async function importClientModule<Part>(load: () => Promise<Part>): Promise<Part> {
  try {
    return await load();
  } catch (error) {
    const message = `a part of the client could not be loaded: ${String(error)}`;
    throw KafkaError.is(error) ? error : new KafkaError("CONNECTION_FAILED", message, { cause: error });
  }
}

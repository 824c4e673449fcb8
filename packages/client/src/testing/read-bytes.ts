/** For tests: measures what a read of a topic costs, in a process that also has the node. */
import { fetchResponse } from "@samsa/protocol/messages/fetch-response";
import { readKeyResponse } from "@samsa/protocol/messages/read-key-response";

const responseOverheadBytes = 100;

/** Returns the result, and the bytes that the process has received meanwhile with Fetch and with ReadKey. */
export async function withBytesRead<Result>(read: () => Promise<Result>): Promise<readonly [Result, number]> {
  const [ofFetch, ofKey] = [fetchResponse.decode, readKeyResponse.decode];
  let bytes = 0;
  const countFetch: typeof ofFetch = (...given) => {
    const response = ofFetch(...given);
    for (const { records } of response.responses.flatMap(({ partitions }) => partitions)) bytes += records?.length ?? 0;
    return response;
  };
  const countKey: typeof ofKey = (...given) => {
    const response = ofKey(...given);
    bytes += responseOverheadBytes;
    for (const { value } of response.partitions.flatMap(({ records }) => records)) bytes += value?.length ?? 0;
    return response;
  };
  Object.assign(fetchResponse, { decode: countFetch });
  Object.assign(readKeyResponse, { decode: countKey });
  try {
    const result = await read();
    return [result, bytes];
  } finally {
    Object.assign(fetchResponse, { decode: ofFetch });
    Object.assign(readKeyResponse, { decode: ofKey });
  }
}

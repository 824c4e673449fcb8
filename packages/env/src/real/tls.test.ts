/** A gateway has thousands of TLS connections to the brokers, so they must not have a list of authorities each. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { mock, test } from "node:test";
import tls from "node:tls";
import { connectTls } from "./tls.ts";

test("TLS connections with the same options share their trusted certificates", async (context) => {
  const server = createServer((socket) => void socket.destroy()).listen(0, "127.0.0.1");
  context.after(() => server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const created = mock.method(tls, "createSecureContext");
  context.after(() => created.mock.restore());
  const options = { ca: [...tls.rootCertificates] };
  for (const each of [options, options, { ...options }]) {
    const socket = connectTls({ host: "127.0.0.1", port, tls: each });
    await once(socket, "error");
  }
  assert.equal(created.mock.callCount(), 2);
});
